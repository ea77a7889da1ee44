package synod.sim.world;

import java.util.List;
import java.util.Set;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.SectionLoader;
import synod.kernel.SnapshotSection;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;
import synod.replica.log.ClientPort;
import synod.replica.log.ClientSide;
import synod.replica.log.CloseReason;
import synod.replica.log.CommandLog;
import synod.replica.log.Service;
import synod.replica.log.ServiceContext;
import synod.replica.log.ServingMode;
import synod.tree.Identity;

/**
 * A replicated counter: the smallest service beside ZooKeeper. The newest feature level changes the meaning of {@link #ADD} and
 * brings {@link #CLEAR}.
 *
 * <pre>
 * request = command = operation:1
 * reply             = length:4  number of commands so far:8; nothing if the operation is unknown
 * snapshot          = number of commands:8  sum:8
 * </pre>
 */
public final class CounterService implements Service<CounterService.Counter> {
    static final int ID = 200;

    /** Adds 1; from the newest level on it adds 2. */
    static final int ADD = 1;

    /** Sets the sum to 0. */
    static final int CLEAR = 2;

    static final int NEWEST_LEVEL = FeatureLevel.SUPPORTED.highest();

    private static final int REPLY_BYTES = Integer.BYTES + Long.BYTES;

    static final class Counter implements StateMachine {
        private long count;
        private long sum;

        /** Returns the number of commands so far. */
        long count() {
            return count;
        }

        @Override
        public void apply(Turn turn, ByteReader command) throws MalformedBytesException {
            int operation = command.readByte();
            boolean isNewest = turn.featureLevel() >= NEWEST_LEVEL;
            if (operation == CLEAR && !isNewest) {
                throw new InvariantViolationException("slot " + turn.slot() + " has an operation of a later level");
            }
            count++;
            sum = operation == CLEAR ? 0 : sum + (isNewest ? 2 : 1);
        }

        /** The counter belongs to one ensemble: no mirror continues it. */
        @Override
        public void onWriteMode(Turn turn, WriteMode mode) {}

        @Override
        public void restoreWriteMode(WriteMode mode) {}

        @Override
        public long digest() {
            return 31 * count + sum;
        }

        @Override
        public SnapshotSection snapshot() {
            ByteWriter out = new ByteWriter(2 * Long.BYTES);
            out.writeLong(count);
            out.writeLong(sum);
            Bytes frozen = out.toBytes();
            return (items, blocks) -> {
                blocks.accept(frozen);
                return true;
            };
        }
    }

    @Override
    public int id() {
        return ID;
    }

    @Override
    public SectionLoader<Counter> loader() {
        Counter counter = new Counter();
        return new SectionLoader<>() {
            @Override
            public void accept(Bytes block) throws MalformedBytesException {
                ByteReader in = new ByteReader(block);
                counter.count = in.readLong();
                counter.sum = in.readLong();
                in.end();
            }

            @Override
            public Counter finish() {
                return counter;
            }
        };
    }

    @Override
    public ClientSide clientSide(Counter state, ServiceContext context) {
        return new Clients(state, context.log(), context.port());
    }

    @Override
    public List<String> obstaclesToZab(Counter state, Set<String> dropped) {
        return state.count == 0 ? List.of() : List.of("ZAB cannot hold the counter");
    }

    /** Submits each request as a command, unless its operation needs a higher feature level. */
    private record Clients(Counter state, CommandLog log, ClientPort port) implements ClientSide {
        @Override
        public void onApplied(long waiter) {
            if (waiter != 0) {
                ByteWriter out = new ByteWriter(REPLY_BYTES);
                out.writeInt(Long.BYTES);
                out.writeLong(state.count());
                port.reply(waiter, out.array(), 0, out.length());
            }
        }

        @Override
        public void onRequest(long connection, Bytes request) {
            if (request.at(0) == CLEAR && log.turn().featureLevel() < NEWEST_LEVEL) {
                port.close(connection, CloseReason.UNKNOWN_OPERATION);
                return;
            }
            log.begin().writeByte(request.at(0));
            log.submit(connection);
        }

        @Override
        public void advance(long now, long wallMillis) {}

        @Override
        public void onConnected(long connection, Bytes address, List<Identity> proved) {}

        @Override
        public void onGone(long connection) {}

        @Override
        public void onReadable(long waiter) {}

        @Override
        public void onServing(ServingMode mode) {}

        @Override
        public void onLeading(boolean isLeading) {}

        @Override
        public void onTick(boolean isFollowed) {}

        @Override
        public void endOfBatch() {}

        @Override
        public long deadline() {
            return Long.MAX_VALUE;
        }
    }
}
