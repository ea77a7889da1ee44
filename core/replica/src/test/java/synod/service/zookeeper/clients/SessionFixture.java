package synod.service.zookeeper.clients;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Turn;
import synod.replica.log.CommandLog;
import synod.replica.log.ReadBarrier;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.LocalSessions;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Paths;

/** The client side of one server, without an ensemble. A tick is 2 s, and the session timeout is 12 s. */
abstract class SessionFixture {
    static final long MILLISECOND = 1_000_000L;
    static final int TIMEOUT_MILLIS = 12_000;

    /** The memory for output that waits for a lease. */
    static final int HELD_BYTES = 1_000;

    final RecordingPort sockets = new RecordingPort();

    /** The migration is not finished, so that a test can begin a rollback to ZAB. */
    final ZooKeeperState state = new ZooKeeperState(new Tree(), new Sessions(Bytes.EMPTY), 0, 0).copyForSwitch(0);

    final Sessions sessions = state.sessions();
    final List<Bytes> commands = new ArrayList<>();

    @SuppressWarnings("NullAway") // Nothing here borrows memory.
    final ServerContext server = new ServerContext(
            settings(), state, new LocalSessions(1, 0, 0, 1_000 * MILLISECOND), null, new Log(), sockets, nanos(0));

    final Connections connections = Connections.of(server);
    private long lastId;

    private static ZooKeeperSettings settings() {
        long any = ClientLimits.UNLIMITED;
        return ZooKeeperSettings.defaults(2_000).withLimits(new ClientLimits(any, 8L * HELD_BYTES, any, any, any, any));
    }

    /** Returns a time of the monotonic clock. It does not start at zero, which would hide wrong signs. */
    static long nanos(long millis) {
        return (1_000_000 + millis) * MILLISECOND;
    }

    final ClientState connect() {
        return connect(sessions.create(TIMEOUT_MILLIS, 1, 1));
    }

    final ClientState connect(long session) {
        lastId++;
        ClientState connection = connections.authentication().begin(lastId, Paths.of("127.0.0.1"), List.of());
        connection.timeoutMillis = TIMEOUT_MILLIS;
        connection.attachment = 1;
        connection.isLocal = server.locals.contains(session);
        connection.heardAt = server.now;
        connection.pings = new PingPattern(TIMEOUT_MILLIS, 0, server.now);
        connections.clients().add(connection);
        connections.clients().bind(connection, session);
        server.leased.bind(connection);
        return connection;
    }

    final ClientState connectLocal() {
        return connect(server.locals.create(TIMEOUT_MILLIS, false, server.now, PasswordHash.NONE));
    }

    /** Writes from the middle of a buffer, which is reused afterwards. */
    final void write(ClientState connection, String text) {
        byte[] buffer = ("<" + text + ">").getBytes(StandardCharsets.US_ASCII);
        server.leased.reply(connection.id, buffer, 1, text.length());
        Arrays.fill(buffer, (byte) 0);
    }

    private record FixedTurn(long slot, long timeMillis, long leadership, int featureLevel) implements Turn {}

    private final class Log implements CommandLog {
        private ByteWriter out = new ByteWriter(32);

        @Override
        public ByteWriter begin() {
            out = new ByteWriter(32);
            return out;
        }

        @Override
        public void submit(long waiter) {
            commands.add(out.toBytes());
        }

        @Override
        public long waiter() {
            return 0;
        }

        @Override
        public Turn turn() {
            return new FixedTurn(1, 0, 1, 1);
        }

        @Override
        public ReadBarrier awaitRead(long waiter) {
            throw new AssertionError("no client reads");
        }
    }
}
