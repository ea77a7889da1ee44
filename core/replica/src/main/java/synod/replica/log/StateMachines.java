package synod.replica.log;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;

/**
 * The state machines of all services, as one state machine.
 *
 * <pre>
 * command of ZooKeeper       = kind:1, from 1 to 15, then the layout of that kind
 * command of another service = id:1, from 16 on  length:4  command:length
 * snapshot                   = for some services, in ascending order of the ids: its blocks, then an empty block
 * </pre>
 */
public final class StateMachines implements StateMachine {
    private final SortedMap<Integer, StateMachine> services;

    /** The same as an array, for commands. */
    private final @Nullable StateMachine[] machines = new @Nullable StateMachine[Service.LAST_ID + 1];

    /** The state machine of ZooKeeper, if it changes the write mode. */
    private final @Nullable WriteModeSource modes;

    /** @param byId the state machines by the id of their service; ZooKeeper is one of them */
    public StateMachines(Map<Integer, StateMachine> byId) {
        this.services = new TreeMap<>(byId);
        services.forEach((id, machine) -> machines[id] = machine);
        this.modes = machines[Service.ZOOKEEPER] instanceof WriteModeSource source ? source : null;
        if (modes != null) {
            restoreWriteMode(modes.writeMode());
        }
    }

    /** Returns the state machines of a server that has only the ZooKeeper service. */
    public static StateMachines of(StateMachine zookeeper) {
        return new StateMachines(Collections.singletonMap(Service.ZOOKEEPER, zookeeper));
    }

    /** Returns the id of the service of the next command, and leaves the command unread. */
    static int serviceOf(ByteReader command) throws MalformedBytesException {
        int first = command.peekByte();
        return first < Service.FIRST_ID ? Service.ZOOKEEPER : first;
    }

    @Override
    public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
        int service = serviceOf(command);
        if (service != Service.ZOOKEEPER) {
            command.skip(1);
            ByteReader own = new ByteReader(command.readSized());
            machine(service).apply(turn, own);
            own.end();
        } else if (modes != null) {
            modes.apply(turn, command, this);
        } else {
            machine(service).apply(turn, command);
        }
    }

    private StateMachine machine(int id) throws MalformedBytesException {
        StateMachine machine = machines[id];
        if (machine == null) {
            throw new MalformedBytesException("a command of service " + id + ", which this release does not have");
        }
        return machine;
    }

    @Override
    public void onLeadership(Turn turn) {
        services.values().forEach(machine -> machine.onLeadership(turn));
    }

    @Override
    public void onPossibleLoss(Turn turn) {
        services.values().forEach(machine -> machine.onPossibleLoss(turn));
    }

    @Override
    public void onMembership(Turn turn, Membership membership) {
        services.values().forEach(machine -> machine.onMembership(turn, membership));
    }

    @Override
    public void onFeatureLevel(int level) {
        services.values().forEach(machine -> machine.onFeatureLevel(level));
    }

    @Override
    public void onUpgrade(Turn turn) {
        services.values().forEach(machine -> machine.onUpgrade(turn));
    }

    @Override
    public void restoreMembership(Membership membership, boolean isFirst) {
        services.values().forEach(machine -> machine.restoreMembership(membership, isFirst));
    }

    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {
        services.values().forEach(machine -> machine.onWriteMode(turn, mode));
    }

    @Override
    public void restoreWriteMode(WriteMode mode) {
        services.values().forEach(machine -> machine.restoreWriteMode(mode));
    }

    @Override
    public long digest() {
        long digest = 0;
        for (StateMachine machine : services.values()) {
            if (!machine.isUnused()) {
                digest = 31 * digest + machine.digest();
            }
        }
        return digest;
    }

    /** Returns the ids of the services that have something for a snapshot, in ascending order. */
    public List<Integer> usedIds() {
        return services.keySet().stream()
                .filter(id -> !Objects.requireNonNull(machines[id]).isUnused())
                .toList();
    }

    @Override
    public SnapshotSection snapshot() {
        return snapshot(usedIds());
    }

    /** Freezes these services. */
    public SnapshotSection snapshot(List<Integer> ids) {
        return new Sections(ids.stream()
                .map(id -> Objects.requireNonNull(machines[id]).snapshot())
                .toList());
    }

    private static final class Sections implements SnapshotSection {
        private final List<SnapshotSection> sections;
        private int current;

        /** The sections of the blocks that were not released yet, oldest first. */
        private final ArrayDeque<SnapshotSection> owners = new ArrayDeque<>();

        Sections(List<SnapshotSection> sections) {
            this.sections = sections;
        }

        @Override
        public boolean write(int items, Consumer<Bytes> blocks) {
            SnapshotSection section = sections.get(current);
            boolean isComplete = section.write(items, block -> {
                owners.addLast(section);
                blocks.accept(block);
            });
            if (isComplete) {
                owners.addLast(section);
                blocks.accept(Bytes.EMPTY);
                current++;
            }
            return current == sections.size();
        }

        @Override
        public long waitingBytes() {
            long bytes = 0;
            for (int i = current; i < sections.size(); i++) {
                bytes += sections.get(i).waitingBytes();
            }
            return bytes;
        }

        @Override
        public void release(Bytes block) {
            SnapshotSection owner = owners.removeFirst();
            if (block.length() > 0) {
                owner.release(block);
            }
        }
    }
}
