package synod.cli.counter;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.replica.log.ServingMode;
import synod.tree.Identity;

/** The replicated sum. A command is the number to add, and a snapshot is the sum. */
final class SumService implements Service<SumService.Sum> {
    static final int ID = 200;

    static final class Sum implements StateMachine {
        private long value;

        @Override
        public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
            value += command.readInt();
        }

        @Override
        public void onWriteMode(Turn turn, WriteMode mode) {}

        @Override
        public void restoreWriteMode(WriteMode mode) {}

        @Override
        public long digest() {
            return value;
        }

        @Override
        public SnapshotSection snapshot() {
            ByteWriter out = new ByteWriter(Long.BYTES);
            out.writeLong(value);
            return (items, blocks) -> {
                blocks.accept(out.toBytes());
                return true;
            };
        }
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public SectionLoader<Sum> loader() {
        Sum sum = new Sum();
        return new SectionLoader<>() {
            @Override
            public void accept(Bytes block) throws MalformedBytesException {
                sum.value = new ByteReader(block).readLong();
            }

            @Override
            public Sum finish() {
                return sum;
            }
        };
    }

    @Override
    public ClientSide clientSide(Sum state, ServiceContext context) {
        return new Callers(state, context.log());
    }

    @Override
    public List<String> obstaclesToZab(Sum state, Set<String> dropped) {
        return state.value == 0 ? List.of() : List.of("ZAB cannot hold the counter");
    }

    /** The callers of the route. The service has no port of its own. */
    static final class Callers implements ClientSide {
        private final Sum sum;
        private final CommandLog log;
        private final Map<Long, LongConsumer> waiting = new HashMap<>();
        private long lastWaiter;

        private Callers(Sum sum, CommandLog log) {
            this.sum = sum;
            this.log = log;
        }

        /** Submits a command, and passes on the sum after it. */
        void add(int step, LongConsumer then) {
            waiting.put(++lastWaiter, then);
            log.begin().writeInt(step);
            log.submit(lastWaiter);
        }

        @Override
        public void onApplied(long waiter) {
            LongConsumer caller = waiting.remove(waiter);
            if (caller != null) {
                caller.accept(sum.value);
            }
        }

        @Override
        public void onRequest(long connection, Bytes request) {}

        @Override
        public void onConnected(long connection, Bytes address, List<Identity> proved) {}

        @Override
        public void onGone(long connection) {}

        @Override
        public void advance(long now, long wallMillis) {}

        @Override
        public void onReadable(long waiter) {}

        @Override
        public void onServing(ServingMode mode) {}

        @Override
        public void onLeading(boolean isLeading) {}

        @Override
        public void onTick(boolean isLeaseValid) {}

        @Override
        public long deadline() {
            return Long.MAX_VALUE;
        }
    }
}
