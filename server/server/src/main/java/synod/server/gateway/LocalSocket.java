package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.RequestEncoder;

/** Client within this process. It opens a session, sends some requests, closes the session, and then reports the replies. */
final class LocalSocket implements ClientSocket {
    private static final int TIMEOUT_MILLIS = 15_000;

    private final ScheduledExecutorService loop;
    private final ClientConnection connection;
    private final Bytes requests;
    private final Consumer<List<Bytes>> then;
    private final ByteWriter received = new ByteWriter(256);
    private @Nullable ScheduledFuture<?> timeout;
    private boolean hasSent;
    private boolean isOpen = true;

    /** See {@link ClientGateway#sendLocally} for the parameters. */
    LocalSocket(
            ScheduledExecutorService loop, ClientConnection connection, Bytes requests, Consumer<List<Bytes>> then) {
        this.loop = loop;
        this.connection = connection;
        this.requests = requests;
        this.then = then;
    }

    /** Asks for the session. */
    void start(List<Identity> identities) {
        timeout = loop.schedule(connection::closeNow, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        connection.onProved(identities);
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.connect(
                out, new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, Bytes.wrap(new byte[16]), false, true).withRefusals());
        send(out);
    }

    private void send(ByteWriter frames) {
        connection.onBytes(Unpooled.wrappedBuffer(frames.array(), 0, frames.length()));
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public ByteBuf buffer(int capacity) {
        return Unpooled.buffer(capacity);
    }

    @Override
    public void write(ByteBuf bytes) {
        received.write(Bytes.wrap(ByteBufUtil.getBytes(bytes)));
        connection.onSent(bytes.readableBytes());
        bytes.release();
    }

    /** The requests wait for the session. Without one, the caller then knows that they had no effect. */
    @Override
    public void flush() {
        if (!hasSent && received.length() > 0) {
            hasSent = true;
            ByteWriter out = new ByteWriter(requests.length() + 16);
            out.write(requests);
            RequestEncoder.encode(out, 0, new ClientRequest.CloseSession());
            loop.execute(() -> send(out));
        }
    }

    @Override
    public void closeAfterWriting() {
        close();
    }

    @Override
    public void close() {
        if (isOpen) {
            isOpen = false;
            if (timeout != null) {
                timeout.cancel(false);
            }
            loop.execute(() -> {
                connection.onClosed();
                then.accept(replies());
            });
        }
    }

    private List<Bytes> replies() {
        List<Bytes> replies = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(received.array(), 0, received.length());
        while (in.hasRemaining()) {
            int length = in.getInt();
            // Keepalives are no replies.
            if (replies.isEmpty() || in.getInt(in.position()) >= 0) {
                replies.add(Bytes.wrap(received.array(), in.position(), length));
            }
            in.position(in.position() + length);
        }
        return replies;
    }

    @Override
    public @Nullable InetSocketAddress localAddress() {
        return null;
    }

    @Override
    public boolean isSecure() {
        return false;
    }

    @Override
    public void setReading(boolean on) {
        // All requests are sent at once.
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public void limitKernelBytes(boolean isLimited) {
        // No kernel is involved.
    }

    @Override
    public void reset() {
        close();
    }
}
