package synod.transactions.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitProcess;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/**
 * A commit protocol with its settings and its formats.
 *
 * @param <M> its messages
 * @param <R> its records
 */
public interface CommitProtocol<M, R> {
    /** Restores a process from its journal. */
    CommitProcess<M, R> restore(NodeId self, long incarnation, List<R> journal, long now);

    /** Returns true if a participant without changes may vote {@link synod.commit.Vote#READ_ONLY}. */
    boolean allowsReadOnlyVotes();

    /** Returns the transaction of a message. */
    TransactionId about(M message);

    /** Returns the transaction of a record. */
    TransactionId transaction(R record);

    /** Returns the outcome if the record concludes the local part of a transaction, or null. */
    @Nullable
    Outcome conclusion(R record);

    /** Encodes a message. */
    Bytes encodeMessage(M message);

    /** Decodes a message. */
    M decodeMessage(Bytes bytes) throws MalformedBytesException;

    /** Encodes a record. */
    Bytes encodeRecord(R record);

    /** Decodes a record. */
    R decodeRecord(Bytes bytes) throws MalformedBytesException;
}
