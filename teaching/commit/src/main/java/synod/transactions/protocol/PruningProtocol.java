package synod.transactions.protocol;

import static synod.transactions.record.SharedFields.readEnum;
import static synod.transactions.record.SharedFields.readTransaction;
import static synod.transactions.record.SharedFields.writeEnum;
import static synod.transactions.record.SharedFields.writeTransaction;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitProcess;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.pruning.Message;
import synod.commit.pruning.Message.Prune;
import synod.commit.pruning.Message.PrunePromise;
import synod.commit.pruning.Message.PruneRequest;
import synod.commit.pruning.OutcomePruning;
import synod.commit.pruning.PruningSettings;
import synod.commit.pruning.Record;
import synod.commit.pruning.Record.Promised;
import synod.commit.pruning.Record.Pruned;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/**
 * Adds outcome pruning to another protocol. A message or a record starts with its kind. The bytes of the other protocol or a
 * mark follow.
 *
 * @param <M> messages of the other protocol
 * @param <R> records of the other protocol
 */
public final class PruningProtocol<M, R> implements CommitProtocol<Message<M>, Record<R>> {
    /** The position of a constant is the first byte of a record. Append new ones. */
    private enum RecordCode {
        INNER,
        PROMISED,
        PRUNED
    }

    /** The position of a constant is the first byte of a message. Append new ones. */
    private enum MessageCode {
        INNER,
        PRUNE_REQUEST,
        PRUNE_PROMISE,
        PRUNE
    }

    private final CommitProtocol<M, R> other;
    private final PruningSettings settings;

    /** Creates the protocol with settings that must be equal at all processes. */
    public PruningProtocol(CommitProtocol<M, R> other, PruningSettings settings) {
        this.other = other;
        this.settings = settings;
    }

    @Override
    public CommitProcess<Message<M>, Record<R>> restore(
            NodeId self, long incarnation, List<Record<R>> journal, long now) {
        return OutcomePruning.restore(
                self,
                incarnation,
                settings,
                journal,
                other::about,
                records -> other.restore(self, incarnation, records, now));
    }

    @Override
    public boolean allowsReadOnlyVotes() {
        return other.allowsReadOnlyVotes();
    }

    @Override
    public TransactionId about(Message<M> message) {
        return switch (message) {
            case Message.Inner<M> inner -> other.about(inner.message());
            case PruneRequest<M> pruneRequest -> pruneRequest.below();
            case PrunePromise<M> prunePromise -> prunePromise.below();
            case Prune<M> prune -> prune.below();
        };
    }

    @Override
    public TransactionId transaction(Record<R> record) {
        return switch (record) {
            case Record.Inner<R> inner -> other.transaction(inner.record());
            case Promised<R> promised -> promised.below();
            case Pruned<R> pruned -> pruned.below();
        };
    }

    @Override
    public @Nullable Outcome conclusion(Record<R> record) {
        return switch (record) {
            case Record.Inner<R> inner -> other.conclusion(inner.record());
            case Promised<?> _, Pruned<?> _ -> null;
        };
    }

    @Override
    public Bytes encodeMessage(Message<M> message) {
        ByteWriter out = new ByteWriter(64);
        writeEnum(out, code(message));
        switch (message) {
            case Message.Inner<M> inner -> out.write(other.encodeMessage(inner.message()));
            case PruneRequest<?> _, PrunePromise<?> _, Prune<?> _ -> writeTransaction(out, about(message));
        }
        return out.toBytes();
    }

    private static MessageCode code(Message<?> message) {
        return switch (message) {
            case Message.Inner<?> _ -> MessageCode.INNER;
            case PruneRequest<?> _ -> MessageCode.PRUNE_REQUEST;
            case PrunePromise<?> _ -> MessageCode.PRUNE_PROMISE;
            case Prune<?> _ -> MessageCode.PRUNE;
        };
    }

    @Override
    public Message<M> decodeMessage(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        Message<M> message = switch (readEnum(in, MessageCode.values())) {
            case INNER -> new Message.Inner<>(other.decodeMessage(in.readBytes(in.remaining())));
            case PRUNE_REQUEST -> new PruneRequest<>(readTransaction(in));
            case PRUNE_PROMISE -> new PrunePromise<>(readTransaction(in));
            case PRUNE -> new Prune<>(readTransaction(in));
        };
        in.end();
        return message;
    }

    @Override
    public Bytes encodeRecord(Record<R> record) {
        ByteWriter out = new ByteWriter(64);
        writeEnum(out, code(record));
        switch (record) {
            case Record.Inner<R> inner -> out.write(other.encodeRecord(inner.record()));
            case Promised<?> _, Pruned<?> _ -> writeTransaction(out, transaction(record));
        }
        return out.toBytes();
    }

    private static RecordCode code(Record<?> record) {
        return switch (record) {
            case Record.Inner<?> _ -> RecordCode.INNER;
            case Promised<?> _ -> RecordCode.PROMISED;
            case Pruned<?> _ -> RecordCode.PRUNED;
        };
    }

    @Override
    public Record<R> decodeRecord(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        Record<R> record = switch (readEnum(in, RecordCode.values())) {
            case INNER -> new Record.Inner<>(other.decodeRecord(in.readBytes(in.remaining())));
            case PROMISED -> new Promised<>(readTransaction(in));
            case PRUNED -> new Pruned<>(readTransaction(in));
        };
        in.end();
        return record;
    }
}
