package synod.kernel;

/**
 * Builds a state machine from the blocks of a {@link SnapshotSection}. Without any block, the result has the empty state.
 *
 * @param <S> the state machine
 */
public interface SectionLoader<S extends StateMachine> {
    /**
     * Takes the next block, with the boundaries that the section gave it.
     *
     * @throws MalformedBytesException if the block cannot follow the earlier ones; the loader is then unusable
     */
    void accept(Bytes block) throws MalformedBytesException;

    /**
     * Returns the state machine. To be called once.
     *
     * @throws MalformedBytesException if the section is incomplete
     */
    S finish() throws MalformedBytesException;
}
