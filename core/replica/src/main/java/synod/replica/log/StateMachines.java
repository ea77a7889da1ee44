package synod.replica.log;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.SectionLoader;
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
 * snapshot                   = for each service, in ascending order of the ids: its blocks, then an empty block
 * </pre>
 */
public final class StateMachines implements StateMachine {
    private final List<HostedService<?>> services;

    /** The state machines by the id of their service. */
    private final @Nullable StateMachine[] machines = new @Nullable StateMachine[Service.LAST_ID + 1];

    private StateMachines(List<HostedService<?>> services) {
        this.services = services;
        services.forEach(service -> machines[service.id()] = service.state());
        if (machines[Service.ZOOKEEPER] instanceof WriteModeSource source) {
            source.reportWriteModeTo(this);
        }
    }

    @Override
    public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
        int first = command.peekByte();
        if (first < Service.FIRST_ID) {
            machine(Service.ZOOKEEPER).apply(turn, command);
            return;
        }
        command.skip(1);
        ByteReader own = new ByteReader(command.readSized());
        machine(first).apply(turn, own);
        own.end();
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
        services.forEach(service -> service.state().onLeadership(turn));
    }

    @Override
    public void onMembership(Turn turn, Membership membership) {
        services.forEach(service -> service.state().onMembership(turn, membership));
    }

    @Override
    public void restoreMembership(Membership membership, boolean isFirst) {
        services.forEach(service -> service.state().restoreMembership(membership, isFirst));
    }

    @Override
    public void onWriteMode(Turn turn, WriteMode mode) {
        services.forEach(service -> service.state().onWriteMode(turn, mode));
    }

    @Override
    public void restoreWriteMode(WriteMode mode) {
        services.forEach(service -> service.state().restoreWriteMode(mode));
    }

    @Override
    public long digest() {
        long digest = 0;
        for (HostedService<?> service : services) {
            if (!service.state().isUnused()) {
                digest = 31 * digest + service.state().digest();
            }
        }
        return digest;
    }

    @Override
    public SnapshotSection snapshot() {
        // The position identifies a section, so only the last ones can be left out.
        int used = services.size();
        while (services.get(used - 1).state().isUnused()) {
            used--;
        }
        return new Sections(services.stream()
                .limit(used)
                .map(service -> service.state().snapshot())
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

    /** Loads the state machines of all services. A service without a section begins with the empty state. */
    public static final class Loader implements SectionLoader<StateMachines> {
        private final List<HostedService<?>> services;
        private int current;

        /** @param services in ascending order of their ids; ZooKeeper is the first one */
        public Loader(List<HostedService<?>> services) {
            this.services = List.copyOf(services);
            int last = 0;
            for (HostedService<?> service : services) {
                boolean isAllowed = last == 0 ? service.id() == Service.ZOOKEEPER : service.id() >= Service.FIRST_ID;
                if (!isAllowed || service.id() <= last || service.id() > Service.LAST_ID) {
                    throw new IllegalArgumentException("service " + service.id() + " after service " + last);
                }
                last = service.id();
            }
        }

        /** Forgets all blocks. */
        public void clear() {
            current = 0;
            services.forEach(HostedService::clear);
        }

        @Override
        public void accept(Bytes block) throws MalformedBytesException {
            if (current == services.size()) {
                throw new MalformedBytesException("it has a service that this release does not have");
            }
            if (block.length() == 0) {
                current++;
            } else {
                services.get(current).accept(block);
            }
        }

        @Override
        public StateMachines finish() throws MalformedBytesException {
            for (HostedService<?> service : services) {
                service.finish();
            }
            return new StateMachines(services);
        }
    }
}
