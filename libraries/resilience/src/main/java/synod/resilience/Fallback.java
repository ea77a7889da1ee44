package synod.resilience;

/** Supplies a value when a call has failed. It has no fallback of its own. */
@FunctionalInterface
public interface Fallback<A, R> {
    /**
     * Returns the value for the caller.
     *
     * @throws Exception if there is no value; the caller then receives {@code error}
     */
    R value(A argument, CommandException error) throws Exception;
}
