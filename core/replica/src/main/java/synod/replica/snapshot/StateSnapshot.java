package synod.replica.snapshot;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.kernel.SnapshotSection;
import synod.replica.log.AppliedBatches;
import synod.replica.log.Incarnation;
import synod.replica.log.LogApplier;
import synod.replica.log.StateMachines;
import synod.replica.wire.peer.NodeIdCodec;

/**
 * A snapshot of the whole state at one slot. It is written a slice at a time while the state changes.
 *
 * <pre>
 * first block  = format:1  feature level:4  slot:8  leaderships:8  count:4  (node  counter:4  coin:8  next:8)*  sections
 * sections     = count:1  service id:1*      nothing in format 3
 * then         = the sections of the services, see {@link synod.replica.log.StateMachines}
 * </pre>
 *
 * <p>Later releases may change everything after the feature level. A release that does not support the level stops there.
 */
public final class StateSnapshot {
    /** The format of old snapshots of the first feature level. The position of a section identifies its service. */
    public static final int BY_POSITION = 3;

    /** The format that this release writes. The first block lists the services of the sections. */
    static final int BY_ID = 4;

    private final SnapshotSection services;
    private @Nullable Bytes first;
    private boolean isFirstReleased;

    /** Freezes the present state. */
    public StateSnapshot(LogApplier applier) {
        StateMachines machines = applier.machines();
        List<Integer> ids = machines.usedIds();
        ByteWriter head = head(applier);
        head.writeByte(ids.size());
        ids.forEach(head::writeByte);
        services = machines.snapshot(ids);
        first = head.toBytes();
    }

    /**
     * Writes a slice.
     *
     * @param items the maximum number of items, such as znodes
     * @return true if the snapshot is complete
     */
    public boolean advance(int items, Consumer<Bytes> sink) {
        Bytes head = first;
        if (head != null) {
            first = null;
            sink.accept(head);
            return false;
        }
        return services.write(items, sink);
    }

    /** See {@link SnapshotSection#waitingBytes}. */
    long waitingBytes() {
        return services.waitingBytes();
    }

    /** Takes back a block that was written to disk, for reuse. To be called for every block, in order. */
    void release(Bytes block) {
        if (isFirstReleased) {
            services.release(block);
        }
        isFirstReleased = true;
    }

    private static ByteWriter head(LogApplier applier) {
        ByteWriter out = new ByteWriter(256);
        out.writeByte(BY_ID);
        out.writeInt(applier.featureLevel());
        out.writeLong(applier.appliedSlot());
        out.writeLong(applier.leadership());
        AppliedBatches batches = applier.appliedBatches();
        List<NodeId> known = batches.known();
        out.writeInt(known.size());
        for (NodeId node : known) {
            Incarnation incarnation = batches.incarnation(node);
            NodeIdCodec.write(node, out);
            out.writeInt(incarnation.counter());
            out.writeLong(incarnation.coin());
            out.writeLong(batches.next(node));
        }
        return out;
    }
}
