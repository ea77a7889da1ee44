package synod.snapshot;

import synod.kernel.Bytes;

/** Receives the state of a snapshot. */
@FunctionalInterface
public interface BlockSink {
    /**
     * Receives the bytes of one {@link Writer#write}. Order and boundaries are the same as for the writer. The bytes
     * are valid only during the call.
     */
    void onBlock(Bytes block);
}
