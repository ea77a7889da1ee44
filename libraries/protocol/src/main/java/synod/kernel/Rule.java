package synod.kernel;

/** A rule of a protocol, as a constant of an enum. Production code asserts it, and a checker of the simulator tests it. */
public interface Rule {
    /** Returns the name of the constant. */
    String name();

    /** Returns the short id, by which tests and pages name the rule. */
    String id();

    /** Returns the rule in one sentence. */
    String sentence();

    /** Returns the exception for a violation. */
    default InvariantViolationException broken(String details) {
        String title = id().equalsIgnoreCase(name()) ? id() : id() + " " + name();
        return new InvariantViolationException("rule " + title + " is violated (" + sentence() + ") " + details);
    }
}
