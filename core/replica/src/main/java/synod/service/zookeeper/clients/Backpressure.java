package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.replica.log.ClientPort;
import synod.replica.log.CommandLog;
import synod.service.zookeeper.ZooKeeperSettings;

/**
 * Stops reading a connection while it has too many unanswered requests, or while one of its writes must wait.
 *
 * <p>A write waits for the earlier reads of its connection if their replies are long. Once it is in the log, those reads must be
 * answered before it is applied, whether there is room for the replies or not. A large write also waits while this server has enough
 * bytes in the log: they stay there even if their client disconnects. The later requests of the connection wait behind the write.
 */
final class Backpressure {
    /** The replies of reads before a write that may be built regardless of the room for replies. */
    private static final int UNCHECKED_REPLY_BYTES = 256 << 10;

    private static final int SMALL_WRITE_BYTES = 4 << 10;

    /** A request that waits. */
    record Frame(Bytes bytes, boolean isLate) {}

    /** Takes a request whose wait has ended. It may block it again. */
    interface Receiver {
        void take(long connection, Bytes frame, boolean isLate);
    }

    private final ZooKeeperSettings settings;
    private final ClientPort ports;
    private final List<ClientState> stopped = new ArrayList<>();
    private final long uncheckedBytes;
    private final CommandLog log;

    /** The connections with a blocked write whose earlier reads are answered. */
    private final ArrayDeque<ClientState> ready = new ArrayDeque<>();

    private final ArrayDeque<ClientState> awaitingLog = new ArrayDeque<>();
    private long outstanding;

    Backpressure(ZooKeeperSettings settings, ClientPort ports, CommandLog log) {
        this.uncheckedBytes = Math.min(UNCHECKED_REPLY_BYTES, settings.limits().replyBytes() / 16);
        this.log = log;
        this.settings = settings;
        this.ports = ports;
    }

    /** Returns the number of requests that were received and not answered. */
    long outstanding() {
        return outstanding;
    }

    /** Adds to the number of unanswered requests; negative for answered ones. */
    void add(long requests) {
        outstanding += requests;
    }

    /** Stops reading a connection that has too many requests, or any that has one if all connections have too many. */
    void limit(ClientState connection) {
        if (connection.outstanding() >= settings.connectionRequests()
                || (outstanding >= settings.totalRequests() && connection.outstanding() > 0)) {
            stop(connection);
        }
    }

    /** Stops reading a connection. */
    void stop(ClientState connection) {
        if (!connection.readingStopped) {
            connection.readingStopped = true;
            stopped.add(connection);
            ports.setReading(connection.id, false);
        }
    }

    /** Stops reading a connection that has to wait. One with a backlog may wait for minutes, so its pings must be heard: its port limits it. */
    void stopUnlessDraining(ClientState connection) {
        if (!isDraining(connection)) {
            stop(connection);
        }
    }

    private boolean isDraining(ClientState connection) {
        return !ports.backlog().isWritable(connection.id);
    }

    /** Resumes reading connections that are below their limits. */
    void resume() {
        if (stopped.isEmpty()) {
            return;
        }
        boolean room = outstanding < settings.totalRequests();
        stopped.removeIf(connection -> {
            boolean goesOn = !connection.gone
                    && !connection.isHeld
                    && ((!connection.awaitsRoom && connection.blocked == null) || isDraining(connection))
                    && (connection.state != ClientState.State.JOINING || connection.takesEarlyPings())
                    && connection.state != ClientState.State.LOGGING_IN
                    && connection.state != ClientState.State.CHANGING_MEMBERS
                    && connection.state != ClientState.State.SYNCING
                    && connection.outstanding() * 2 <= settings.connectionRequests()
                    && (room || connection.outstanding() == 0);
            if (goesOn) {
                connection.readingStopped = false;
                ports.setReading(connection.id, true);
            }
            return goesOn || connection.gone;
        });
    }

    /** Keeps a request that is not a read, if it must wait. Returns true in that case. */
    boolean blocks(ClientState connection, Bytes frame, boolean isLate) {
        if (awaitsReads(connection)) {
            connection.awaitsReads = true;
        } else if (!hasRoom() && !isSmallAndAlone(connection, frame)) {
            awaitingLog.addLast(connection);
        } else {
            return false;
        }
        connection.blocked = new ArrayDeque<>();
        return follows(connection, frame, isLate);
    }

    /** Returns true if a write of a connection would wait for its earlier reads. */
    boolean awaitsReads(ClientState connection) {
        return connection.awaitsRoom || connection.deferredReplyBytes > uncheckedBytes;
    }

    long uncheckedBytes() {
        return uncheckedBytes;
    }

    private boolean hasRoom() {
        return log.pendingBytes() < settings.limits().submittedBytes();
    }

    private static boolean isSmallAndAlone(ClientState connection, Bytes frame) {
        return connection.submitted == connection.answered
                && frame.length() + connection.encodedIdentities().length() <= SMALL_WRITE_BYTES;
    }

    /** Keeps a request if an earlier one of its connection is blocked. Returns true in that case. */
    boolean follows(ClientState connection, Bytes frame, boolean isLate) {
        ArrayDeque<Frame> blocked = connection.blocked;
        if (blocked != null) {
            blocked.addLast(new Frame(frame, isLate));
            add(1);
            stopUnlessDraining(connection);
            limit(connection);
        }
        return blocked != null;
    }

    /** All reads of a connection are answered. Its writes go on with the next tick, because a write may be being applied now. */
    void onReadsAnswered(ClientState connection) {
        if (connection.awaitsReads) {
            connection.awaitsReads = false;
            ready.addLast(connection);
        }
    }

    /** Returns true if {@link #release} has work. */
    boolean isDue() {
        return !ready.isEmpty() || (!awaitingLog.isEmpty() && hasRoom());
    }

    /** Passes on the requests that need not wait any more. */
    void release(Receiver receiver) {
        while (!awaitingLog.isEmpty() && hasRoom()) {
            release(awaitingLog.removeFirst(), receiver);
        }
        for (int left = ready.size(); left > 0; left--) {
            release(ready.removeFirst(), receiver);
        }
    }

    private void release(ClientState connection, Receiver receiver) {
        ArrayDeque<Frame> rest = connection.blocked;
        if (rest == null) {
            return;
        }
        connection.blocked = null;
        add(-rest.size());
        while (!rest.isEmpty() && connection.blocked == null) {
            Frame next = rest.removeFirst();
            receiver.take(connection.id, next.bytes, next.isLate);
        }
        ArrayDeque<Frame> again = connection.blocked;
        if (again != null) {
            add(rest.size());
            rest.addFirst(again.removeFirst());
            connection.blocked = rest;
        }
    }
}
