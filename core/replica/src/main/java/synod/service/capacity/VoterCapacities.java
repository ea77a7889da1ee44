package synod.service.capacity;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.service.zookeeper.ClientLimits;
import synod.tree.Hash64;

/**
 * The replicated state that each voter can hold. Only commands change it, not the members: a folder that is detached from its
 * ensemble must replay its journal with the old limits.
 *
 * <pre>
 * command  = server:4  bytes:8, where {@link ClientLimits#UNLIMITED} removes the server
 * snapshot = one block with a command for each server
 * </pre>
 */
public final class VoterCapacities implements StateMachine {
    private final TreeMap<Integer, Long> bytes = new TreeMap<>();
    private long smallest = ClientLimits.UNLIMITED;

    static void write(ByteWriter out, int server, long capacity) {
        out.writeInt(server);
        out.writeLong(capacity);
    }

    /** Returns the limit of the ensemble; {@link ClientLimits#UNLIMITED} if no voter has one. */
    public long smallest() {
        return smallest;
    }

    /** Returns the capacities by the numbers of their servers. */
    SortedMap<Integer, Long> all() {
        return Collections.unmodifiableSortedMap(bytes);
    }

    @Override
    public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
        if (turn.featureLevel() < FeatureLevel.SECOND) {
            if (turn.followsLostSlot()) {
                // The raise of the level is lost. The voters announce their capacities again after the next one.
                command.skip(command.remaining());
                return;
            }
            throw new MalformedBytesException("a capacity at feature level " + turn.featureLevel());
        }
        read(command);
    }

    private void read(ByteReader in) throws MalformedBytesException {
        int server = in.readInt();
        long capacity = in.readLong();
        if (capacity < 1 || capacity > ClientLimits.UNLIMITED) {
            throw new MalformedBytesException("a capacity of " + capacity + " bytes");
        }
        if (capacity == ClientLimits.UNLIMITED) {
            bytes.remove(server);
        } else {
            bytes.put(server, capacity);
        }
        smallest = ClientLimits.UNLIMITED;
        for (long each : bytes.values()) {
            smallest = Math.min(smallest, each);
        }
    }

    /** The capacities describe the servers of this ensemble, so they may change in every mode. */
    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {}

    @Override
    public void restoreWriteMode(WriteMode mode) {}

    @Override
    public long digest() {
        long digest = Hash64.SEED;
        for (Map.Entry<Integer, Long> entry : bytes.entrySet()) {
            digest = Hash64.fold(Hash64.fold(digest, entry.getKey()), entry.getValue());
        }
        return digest;
    }

    @Override
    public boolean isUnused() {
        return bytes.isEmpty();
    }

    @Override
    public SnapshotSection snapshot() {
        ByteWriter out = new ByteWriter(64);
        bytes.forEach((server, capacity) -> write(out, server, capacity));
        return new SnapshotSection() {
            @Override
            public boolean write(int items, Consumer<Bytes> blocks) {
                // An empty block would end the section.
                if (out.length() > 0) {
                    blocks.accept(out.toBytes());
                }
                return true;
            }

            @Override
            public void release(Bytes block) {}
        };
    }

    /** Returns a loader that fills this object, which must be empty. */
    SectionLoader<VoterCapacities> loader() {
        return new SectionLoader<>() {
            @Override
            public void accept(Bytes block) throws MalformedBytesException {
                for (ByteReader in = new ByteReader(block); in.remaining() > 0; ) {
                    read(in);
                }
            }

            @Override
            public VoterCapacities finish() {
                return VoterCapacities.this;
            }
        };
    }
}
