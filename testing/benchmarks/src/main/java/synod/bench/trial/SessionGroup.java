package synod.bench.trial;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import synod.bench.load.LoadConnection;
import synod.bench.load.ReplyStream;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/** Group of many sessions on one server, which are mostly idle. One thread handles all of them. */
final class SessionGroup implements AutoCloseable {
    /** Number of connections that are opened at once. The backlog of a server is limited. */
    private static final int OPENED_TOGETHER = 32;

    /** Longer than every reply to these sessions. */
    private static final int BUFFER_BYTES = 512;

    private static final int CONNECT_MILLIS = 10_000;

    /** The maximum session timeout of all systems by default. */
    private static final int SESSION_MILLIS = 40_000;

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int FIRST_XID = 1;

    private static final class Member {
        final SocketChannel channel;
        final ReplyStream in = new ReplyStream(BUFFER_BYTES);
        int xid = FIRST_XID;

        Member(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private final List<Member> members = new ArrayList<>();
    private final Selector selector;
    private final ByteWriter out = new ByteWriter(BUFFER_BYTES);
    private int replies;
    private int pings;
    private int notifications;
    private long lastNotificationNanos;

    private SessionGroup() throws IOException {
        this.selector = Selector.open();
    }

    /** Opens this many sessions. */
    static SessionGroup connect(InetSocketAddress server, int sessions) throws IOException {
        SessionGroup group = new SessionGroup();
        try {
            while (group.members.size() < sessions) {
                group.open(server, Math.min(OPENED_TOGETHER, sessions - group.members.size()));
            }
            return group;
        } catch (IOException | RuntimeException e) {
            int count = group.members.size();
            group.close();
            throw new IOException("after " + count + " of " + sessions + " sessions: " + e.getMessage(), e);
        }
    }

    int size() {
        return members.size();
    }

    /** Sends a ping on every session, and waits for all answers. */
    void ping() throws IOException {
        pings = 0;
        for (Member member : members) {
            RequestEncoder.encode(out, Xid.PING, new ClientRequest.Ping());
            send(member);
        }
        await("answered pings", members.size(), () -> pings);
    }

    /** Reads a znode and sets a watch on every session, and waits for all answers. */
    void watch(Bytes path) throws IOException {
        watch(1, number -> path);
    }

    /**
     * Sets several watches on every session, and waits for all answers.
     *
     * @param paths returns the path of the nth watch of the group
     */
    void watch(int perSession, IntFunction<Bytes> paths) throws IOException {
        replies = 0;
        int sent = 0;
        for (Member member : members) {
            for (int i = 0; i < perSession; i++) {
                RequestEncoder.writeGetData(out, member.xid + i, paths.apply(sent++), true);
            }
            send(member);
        }
        await("watches", sent, () -> replies);
        notifications = 0;
    }

    /**
     * Waits until every session has received an event.
     *
     * @return time of the last event, on the clock of {@link System#nanoTime}
     */
    long awaitNotifications() throws IOException {
        await("notifications", members.size(), () -> notifications);
        return lastNotificationNanos;
    }

    @Override
    public void close() throws IOException {
        selector.close();
        for (Member member : members) {
            member.channel.close();
        }
    }

    private void open(InetSocketAddress server, int count) throws IOException {
        List<Member> fresh = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            SocketChannel channel = SocketChannel.open();
            Member member = new Member(channel);
            members.add(member);
            fresh.add(member);
            channel.socket().connect(server, CONNECT_MILLIS);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            RequestEncoder.connect(out, LoadConnection.newSession(SESSION_MILLIS));
            send(member);
        }
        for (Member member : fresh) {
            ConnectReply reply = member.in.nextConnect();
            while (reply == null) {
                member.in.fill(member.channel);
                reply = member.in.nextConnect();
            }
            if (!reply.isGranted()) {
                throw new IOException("the server refused a new session");
            }
            member.channel.configureBlocking(false);
            member.channel.register(selector, SelectionKey.OP_READ, member);
        }
    }

    private void send(Member member) throws IOException {
        if (member.channel.write(ByteBuffer.wrap(out.array(), 0, out.length())) < out.length()) {
            throw new IOException("the server does not read the requests of a session");
        }
        out.reset();
    }

    private interface Count {
        int now();
    }

    private void await(String what, int expected, Count count) throws IOException {
        long begin = System.nanoTime();
        while (count.now() < expected) {
            selector.select(TimeUnit.NANOSECONDS.toMillis(LIMIT_NANOS));
            for (SelectionKey key : selector.selectedKeys()) {
                read((Member) key.attachment());
            }
            selector.selectedKeys().clear();
            if (Thread.interrupted()) {
                throw new InterruptedIOException("interrupted with " + count.now() + " " + what);
            }
            if (System.nanoTime() - begin > LIMIT_NANOS) {
                throw new IOException(count.now() + " of " + expected + " " + what + " after "
                        + TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS) + " s");
            }
        }
    }

    private void read(Member member) throws IOException {
        member.in.fill(member.channel);
        for (ReplyDecoder reply = member.in.next(); reply != null; reply = member.in.next()) {
            onFrame(member, reply.xid(), reply.error());
        }
    }

    private void onFrame(Member member, int xid, int error) throws IOException {
        if (xid == Xid.NOTIFICATION) {
            notifications++;
            lastNotificationNanos = System.nanoTime();
        } else if (xid == Xid.PING) {
            pings++;
        } else if (xid == member.xid && error == 0) {
            member.xid++;
            replies++;
        } else {
            throw new IOException(
                    "the server answered xid " + xid + " with error " + error + " instead of xid " + member.xid);
        }
    }
}
