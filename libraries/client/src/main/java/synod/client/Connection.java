package synod.client;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.NotConnectedException.Reason;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;
import synod.wire.zookeeper.Xid;

/**
 * One connection of a session. Any thread can queue requests. One thread writes them and the pings, and another one reads the replies.
 *
 * <p>Senders never touch the socket: a write blocks while the server does not read, and the interrupt of a virtual thread would close it.
 */
final class Connection {
    private static final int MAX_FRAME_BYTES = 1 << 29;

    private final Servers.Address server;
    private final Socket plain;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final Listener listener;
    private final RequestQueue queue = new RequestQueue();

    private long sessionId;
    private byte[] password = new byte[0];
    private int timeoutMillis;
    private volatile long lastReceivedNanos;
    private volatile boolean wasSilent;

    /** Receives what a connection learns, on the reading thread. An exception ends the connection. */
    interface Listener {
        /** Called when a watch has fired. */
        void onEvent(Event event) throws IOException;

        /** Called with each reply, before its caller gets it. */
        void onReply(Call<?> call, ServerError error, long zxid) throws IOException;

        /** Called before the thread waits for more bytes, and after the last reply. */
        void onWaiting();
    }

    /**
     * Creates a connection on a connected socket. {@link #connect} must follow.
     *
     * @param socket the socket of the transport, which is {@code plain} or a layer above it
     */
    Connection(Servers.Address server, Socket plain, Socket socket, Listener listener) throws IOException {
        this.server = server;
        this.plain = plain;
        this.socket = socket;
        this.listener = listener;
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(new Input(socket.getInputStream()), 1 << 16);
        out = new BufferedOutputStream(socket.getOutputStream(), 1 << 16);
    }

    /**
     * Requests a session.
     *
     * @throws EOFException if the server closes the connection at once, for example because it has no quorum
     */
    void connect(ConnectRequest request, int waitMillis) throws IOException {
        ByteWriter frame = new ByteWriter(64);
        RequestEncoder.connect(frame, request);
        socket.setSoTimeout(waitMillis);
        out.write(frame.array(), 0, frame.length());
        out.flush();
        try {
            ConnectReply reply = ConnectReply.decode(Bytes.wrap(readFrame()));
            timeoutMillis = reply.timeoutMillis();
            sessionId = reply.sessionId();
            password = reply.password().toArray();
        } catch (MalformedBytesException e) {
            throw new IOException("this is not a ZooKeeper server: unknown protocol", e);
        }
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

    /**
     * Returns true if nothing was read for two thirds of the timeout. After a pause of the process, the reading thread may not have noticed
     * that yet. The answer is final, so the connection ends.
     */
    boolean isSilent() {
        if (timeoutMillis > 0 && silenceMillis() > maxSilenceMillis()) {
            wasSilent = true;
        }
        return wasSilent;
    }

    private long silenceMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastReceivedNanos);
    }

    private int maxSilenceMillis() {
        return Math.max(1, timeoutMillis / 3 * 2);
    }

    /** Queues requests. Each fails with {@link NotConnectedException} if the connection breaks before its reply. */
    void send(List<OpenRequest<?>> requests) {
        if (!queue.add(requests)) {
            fail(requests);
        }
    }

    /** Queues a request of the client itself. */
    <T> CompletableFuture<T> send(Call<T> call, OpenRequest.Kind kind) {
        OpenRequest<T> request = new OpenRequest<>(call, kind);
        send(List.of(request));
        return request.reply();
    }

    /** Starts to write requests, and a ping after each sixth of the timeout without one. */
    void startWriting() {
        ClientThreads.create("synod-client-send", this::write).start();
    }

    private void write() {
        Duration idle = Duration.ofMillis(Math.max(1, timeoutMillis / 6));
        try {
            for (byte[] frame = queue.await(idle); frame != null; frame = queue.await(idle)) {
                for (; frame != null; frame = queue.poll()) {
                    out.write(frame);
                }
                out.flush();
            }
        } catch (IOException | InterruptedException ignored) {
            // The reading thread finds the socket closed, reports that, and fails all open requests.
        } finally {
            close();
        }
    }

    /**
     * Reads replies until the connection ends. {@link #end} must follow.
     *
     * @throws IOException always, with the reason for the end
     */
    void read() throws IOException {
        try {
            socket.setSoTimeout(maxSilenceMillis());
            lastReceivedNanos = System.nanoTime();
            while (true) {
                onFrame(readFrame());
            }
        } catch (SocketTimeoutException e) {
            throw new IOException(server + " has sent nothing for " + silenceMillis() + " ms", e);
        } catch (MalformedBytesException e) {
            throw new IOException("cannot decode a reply from " + server + ": " + e.getMessage(), e);
        }
    }

    /** Closes the connection, and fails all open requests. Only for the reading thread, which alone removes replies. */
    void end() {
        close();
        fail(queue.close());
        listener.onWaiting();
    }

    private void fail(List<OpenRequest<?>> requests) {
        NotConnectedException lost = NotConnectedException.afterSending(
                Reason.CONNECTION_LOST,
                "the connection to " + server
                        + " broke before the reply; the result of a write is unknown: check it before you repeat the write");
        requests.forEach(request -> request.reply().completeExceptionally(lost));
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
                OpenRequest<?> request = queue.oldest(xid);
                if (request == null || request.xid() != xid) {
                    throw new IOException(server + " replied to the wrong request");
                }
                // If this throws, the request is still in the queue, and fails with the connection.
                onReply(request, reply);
                queue.removeOldest(xid);
            }
        }
    }

    private void onEvent(ReplyDecoder reply) throws IOException, MalformedBytesException {
        ReplyDecoder.WatchEvent event = reply.readEvent();
        Event.Kind[] kinds = Event.Kind.values();
        if (event.type() >= 1 && event.type() <= kinds.length) {
            listener.onEvent(new Event(kinds[event.type() - 1], event.path(), reply.zxid()));
        }
    }

    private <T> void onReply(OpenRequest<T> request, ReplyDecoder reply) throws IOException, MalformedBytesException {
        Call<T> call = request.call();
        listener.onReply(call, ServerError.of(reply.error()), request.xid() > 0 ? reply.zxid() : 0);
        try {
            request.reply().complete(call.readReply(reply));
        } catch (ServerErrorException e) {
            request.reply().completeExceptionally(e);
        }
    }

    private byte[] readFrame() throws IOException {
        byte[] head = new byte[Integer.BYTES];
        fill(head);
        int length = ByteBuffer.wrap(head).getInt();
        if (length < 0 || length > MAX_FRAME_BYTES) {
            throw new IOException("this is not a ZooKeeper server: unknown protocol");
        }
        byte[] frame = new byte[length];
        fill(frame);
        return frame;
    }

    private void fill(byte[] bytes) throws IOException {
        int at = 0;
        while (at < bytes.length) {
            int read = in.read(bytes, at, bytes.length - at);
            if (read < 0) {
                throw new EOFException(server + " closed the connection");
            }
            at += read;
        }
    }

    /** The bytes below the buffer, so that its work is done once for many replies. */
    private final class Input extends FilterInputStream {
        Input(InputStream ofSocket) {
            super(ofSocket);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            listener.onWaiting();
            int count = super.read(bytes, offset, length);
            if (count > 0 && isSilent()) {
                // These bytes may have waited during a pause of the process, so they do not show that the session is
                // alive.
                throw new IOException("the client has read nothing for " + silenceMillis() + " ms");
            }
            lastReceivedNanos = count > 0 ? System.nanoTime() : lastReceivedNanos;
            return count;
        }
    }

    /** Ends both threads. Any thread may call it, and it does not block. */
    void close() {
        // TLS would wait for a writer that is blocked, so the socket below it closes first.
        closeQuietly(plain);
        closeQuietly(socket);
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is unusable either way, so the next read fails.
        }
    }

    /** Returns the message of an exception, for the user. */
    static String reason(@Nullable Throwable failure) {
        String message = failure == null ? null : failure.getMessage();
        return message == null ? String.valueOf(failure) : message;
    }
}
