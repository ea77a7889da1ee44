package synod.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.PagedListing;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/**
 * One connection of a session. Any thread can send requests. One thread reads the replies and sends the pings.
 *
 * <p>A sender blocks while the server does not read. The reading thread never waits for senders, because the queues of open
 * requests have their own lock.
 */
final class Connection {
    private static final int MAX_FRAME_BYTES = 1 << 29;

    private final Servers.Address server;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final Listener listener;

    private final Object writing = new Object();
    private final Object queues = new Object();
    private final Deque<Pending<?>> requests = new ArrayDeque<>();
    private final Deque<Pending<?>> logins = new ArrayDeque<>();
    private boolean isBroken;
    private int lastXid;

    private long sessionId;
    private byte[] password = new byte[0];
    private int timeoutMillis;

    /** Null until the server has answered. Guarded by {@link #writing}. */
    private @Nullable Boolean hasPages;

    /** The first page and all later requests, while the server is asked whether it has pages. Guarded by {@link #writing}. */
    private @Nullable List<Pending<?>> held;

    private volatile long lastSentNanos;
    private long lastReceivedNanos;

    /** Receives the events of a connection, on the reading thread. */
    interface Listener {
        /** Called when a watch has fired. */
        void onEvent(Event event);

        /** Called when the server has registered a watch. */
        void onWatch(WatchList list, String path);

        /** Called with the zxid of each reply. */
        void onZxid(long zxid);
    }

    /** An open request. Its call can change until it is written. */
    private static final class Pending<T> {
        final int xid;
        final CompletableFuture<T> reply;
        volatile Call<T> call;

        Pending(int xid, Call<T> call, CompletableFuture<T> reply) {
            this.xid = xid;
            this.call = call;
            this.reply = reply;
        }
    }

    /** Creates a connection on a connected socket. {@link #connect} must follow. */
    Connection(Servers.Address server, Socket socket, Listener listener) throws IOException {
        this.server = server;
        this.socket = socket;
        this.listener = listener;
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
        out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
    }

    /**
     * Requests a session.
     *
     * @param oldSession number of the session to resume, 0 for a new one
     * @throws EOFException if the server closes the connection at once, for example because it has no quorum
     */
    void connect(long lastZxid, int requestedMillis, long oldSession, byte[] oldPassword) throws IOException {
        ByteWriter request = new ByteWriter(64);
        RequestEncoder.connect(
                request,
                new ConnectRequest(0, lastZxid, requestedMillis, oldSession, Bytes.wrap(oldPassword), false, true)
                        .withRefusals());
        socket.setSoTimeout(requestedMillis);
        out.write(request.array(), 0, request.length());
        out.flush();
        try {
            ConnectReply reply = ConnectReply.decode(Bytes.wrap(readFrame(false)));
            timeoutMillis = reply.timeoutMillis();
            sessionId = reply.sessionId();
            password = reply.password().toArray();
        } catch (MalformedBytesException e) {
            throw new IOException("this is not a ZooKeeper server: unknown protocol", e);
        }
        lastSentNanos = System.nanoTime();
        lastReceivedNanos = lastSentNanos;
    }

    Servers.Address server() {
        return server;
    }

    long sessionId() {
        return sessionId;
    }

    byte[] password() {
        return password.clone();
    }

    /** Returns the session timeout that the server granted; 0 or less if the old session has expired. */
    int timeoutMillis() {
        return timeoutMillis;
    }

    /** Sends a request that a busy server may refuse. */
    <T> CompletableFuture<T> sendRefusable(Call<T> call) {
        return send(call, false, ConnectRequest.REFUSABLE_XID);
    }

    /** Sends a request. It fails with {@link NotConnectedException} if the connection breaks before the reply. */
    <T> CompletableFuture<T> send(Call<T> call, boolean isAuth) {
        return send(call, isAuth, 0);
    }

    private <T> CompletableFuture<T> send(Call<T> call, boolean isAuth, int mark) {
        synchronized (writing) {
            CompletableFuture<T> reply = enqueue(call, isAuth, mark);
            flush();
            return reply;
        }
    }

    /** Sends requests with as few packets as possible. */
    <T> List<CompletableFuture<T>> sendAll(List<Call<T>> calls) {
        synchronized (writing) {
            List<CompletableFuture<T>> replies =
                    calls.stream().map(call -> enqueue(call, false, 0)).toList();
            flush();
            return replies;
        }
    }

    private <T> CompletableFuture<T> enqueue(Call<T> call, boolean isAuth, int mark) {
        if (call.isPage() && hasPages == null && held == null) {
            askForPages();
        }
        CompletableFuture<T> reply = new CompletableFuture<>();
        Pending<T> pending;
        synchronized (queues) {
            if (isBroken) {
                reply.completeExceptionally(lost());
                return reply;
            }
            pending = new Pending<>(isAuth ? Xid.AUTH : nextXid() | mark, call, reply);
            (isAuth ? logins : requests).add(pending);
        }
        if (held == null) {
            writeAdapted(pending);
        } else {
            held.add(pending);
        }
        return reply;
    }

    /**
     * Asks whether this server has paged listing, which differs between connections during an upgrade or a migration. The sender must not
     * wait for the answer, because it may be the reading thread.
     */
    private void askForPages() {
        CompletableFuture<Call.Data> version = enqueue(Call.data(PagedListing.PATH, false), false, 0);
        List<Pending<?>> waiting = new ArrayList<>();
        held = waiting;
        // A server stops reading while its replies are unread, so the reading thread must not write these requests.
        CompletableFuture<?> unused =
                version.whenCompleteAsync((answer, failure) -> release(waiting, answer, failure), task -> {
                    Thread thread = new Thread(null, task, "synod-client-send", 0, false);
                    thread.setDaemon(true);
                    thread.start();
                });
    }

    /** Writes the held requests. After another failure than a missing znode, they use getChildren, and the next page asks again. */
    private void release(List<Pending<?>> waiting, Call.@Nullable Data answer, @Nullable Throwable failure) {
        synchronized (writing) {
            if (answer != null) {
                byte[] version = answer.data();
                hasPages = version != null && Bytes.wrap(version).equals(PagedListing.VERSION);
            } else if (failure instanceof ServerErrorException refused
                    && (refused.code() == ServerError.NO_NODE || refused.code() == ServerError.NO_AUTH)) {
                hasPages = false;
            }
            held = null;
            waiting.forEach(this::writeAdapted);
            flush();
        }
    }

    private <T> void writeAdapted(Pending<T> pending) {
        if (pending.call.isPage() && !Boolean.TRUE.equals(hasPages)) {
            pending.call = pending.call.withoutPages();
        }
        write(pending.call.frame(pending.xid));
    }

    private int nextXid() {
        lastXid = lastXid == ConnectRequest.REFUSABLE_XID - 1 ? 1 : lastXid + 1;
        return lastXid;
    }

    private void write(byte[] frame) {
        try {
            out.write(frame);
            lastSentNanos = System.nanoTime();
        } catch (IOException e) {
            // The reading thread then fails all open requests.
            close();
        }
    }

    private void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            close();
        }
    }

    private NotConnectedException lost() {
        return NotConnectedException.afterSending("the connection to " + server
                + " broke before the reply; the result of a write is unknown: check it before you repeat the write");
    }

    /**
     * Reads replies until the connection ends. Then fails all open requests.
     *
     * @throws IOException always, with the reason for the end
     */
    void read() throws IOException {
        try {
            socket.setSoTimeout(Math.max(1, timeoutMillis / 6));
            while (true) {
                onFrame(readFrame(true));
                keepAlive();
            }
        } catch (MalformedBytesException e) {
            throw new IOException("cannot decode a reply from " + server + ": " + e.getMessage(), e);
        } finally {
            close();
            failAll();
        }
    }

    private void failAll() {
        Deque<Pending<?>> open = new ArrayDeque<>();
        synchronized (queues) {
            isBroken = true;
            open.addAll(logins);
            open.addAll(requests);
            logins.clear();
            requests.clear();
        }
        open.forEach(pending -> pending.reply.completeExceptionally(lost()));
    }

    private void onFrame(byte[] frame) throws IOException, MalformedBytesException {
        ReplyDecoder reply = new ReplyDecoder();
        reply.wrap(Bytes.wrap(frame));
        int xid = reply.xid();
        switch (xid) {
            case Xid.PING -> {
                // Only the arrival of the reply matters.
            }
            case Xid.NOTIFICATION -> onEvent(reply);
            default -> {
                Pending<?> pending;
                synchronized (queues) {
                    pending = (xid == Xid.AUTH ? logins : requests).poll();
                }
                if (pending == null || pending.xid != xid) {
                    throw new IOException(server + " replied to the wrong request");
                }
                if (xid > 0 && reply.zxid() > 0) {
                    listener.onZxid(reply.zxid());
                }
                onReply(pending, reply);
            }
        }
    }

    private void onEvent(ReplyDecoder reply) throws MalformedBytesException {
        ReplyDecoder.WatchEvent event = reply.readEvent();
        Event.Kind[] kinds = Event.Kind.values();
        if (event.type() >= 1 && event.type() <= kinds.length) {
            listener.onEvent(new Event(kinds[event.type() - 1], event.path(), reply.zxid()));
        }
    }

    private <T> void onReply(Pending<T> pending, ReplyDecoder reply) throws MalformedBytesException {
        Call<T> call = pending.call;
        WatchList watch = call.watch();
        if (reply.error() != 0) {
            ServerErrorException refused = error(pending, reply);
            if (watch == WatchList.EXISTS && refused.code() == ServerError.NO_NODE) {
                listener.onWatch(WatchList.EXISTS, call.path());
            }
            pending.reply.completeExceptionally(refused);
            return;
        }
        try {
            T value = call.readReply(reply);
            if (watch != null) {
                // For an existing znode, the server registers a watch on its data.
                listener.onWatch(watch == WatchList.EXISTS ? WatchList.DATA : watch, call.path());
            }
            pending.reply.complete(value);
        } catch (MalformedBytesException e) {
            pending.reply.completeExceptionally(lost());
            throw e;
        }
    }

    private ServerErrorException error(Pending<?> pending, ReplyDecoder reply) throws MalformedBytesException {
        if (ServerError.of(reply.error()) != ServerError.THROTTLED || !reply.hasMore()) {
            return new ServerErrorException(reply.error(), pending.call);
        }
        try {
            return ServerErrorException.busy(pending.call, reply.readInt(), reply.readInt());
        } catch (MalformedBytesException e) {
            pending.reply.completeExceptionally(lost());
            throw e;
        }
    }

    private byte[] readFrame(boolean isPinging) throws IOException {
        byte[] head = new byte[Integer.BYTES];
        fill(head, isPinging);
        int length = ByteBuffer.wrap(head).getInt();
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw new IOException("this is not a ZooKeeper server: unknown protocol");
        }
        byte[] frame = new byte[length];
        fill(frame, isPinging);
        lastReceivedNanos = System.nanoTime();
        return frame;
    }

    private void fill(byte[] bytes, boolean isPinging) throws IOException {
        int at = 0;
        while (at < bytes.length) {
            try {
                int read = in.read(bytes, at, bytes.length - at);
                if (read < 0) {
                    throw new EOFException(server + " closed the connection");
                }
                at += read;
                lastReceivedNanos = System.nanoTime();
            } catch (SocketTimeoutException e) {
                if (!isPinging) {
                    throw e;
                }
                keepAlive();
            }
        }
    }

    /** Sends a ping after a sixth of the timeout without a request. Fails after two thirds without data from the server. */
    private void keepAlive() throws IOException {
        long now = System.nanoTime();
        long third = TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 3;
        if (now - lastReceivedNanos > 2 * third) {
            throw new IOException(
                    server + " has sent nothing for " + TimeUnit.NANOSECONDS.toMillis(now - lastReceivedNanos) + " ms");
        }
        if (now - lastSentNanos > third / 2) {
            synchronized (writing) {
                write(Call.ping().frame(Xid.PING));
                flush();
            }
        }
    }

    void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is unusable, so the next read fails.
            lastReceivedNanos = 0;
        }
    }

    /** Returns the message of an exception, for the user. */
    static String reason(@Nullable Throwable failure) {
        String message = failure == null ? null : failure.getMessage();
        return message == null ? String.valueOf(failure) : message;
    }
}
