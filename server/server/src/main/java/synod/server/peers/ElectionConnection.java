package synod.server.peers;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.wire.quorum.ElectionHello;
import synod.replica.wire.quorum.NotificationCodec;

/** Connection to the election port of another server, or from one. */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class ElectionConnection extends ByteToMessageDecoder {
    private static final int HELLO_MILLIS = 10_000;

    private final ElectionLinks links;
    private final Channel channel;
    private final boolean isDialled;

    /** The other server; null before it has sent its number. */
    private @Nullable NodeId peer;

    private final long createdAtNanos = System.nanoTime();
    private long readyAtNanos;
    private boolean wasReady;
    private boolean hasReceivedMessages;

    ElectionConnection(ElectionLinks links, Channel channel, @Nullable NodeId dialled) {
        this.links = links;
        this.channel = channel;
        this.peer = dialled;
        this.isDialled = dialled != null;
    }

    Channel channel() {
        return channel;
    }

    void close() {
        channel.close();
    }

    /** Returns true if this connection was ready before the other one began. */
    boolean wasReadyBefore(ElectionConnection other) {
        return readyAtNanos - other.createdAtNanos < 0;
    }

    /** Returns the time since this connection became ready. */
    long openNanos() {
        return System.nanoTime() - readyAtNanos;
    }

    boolean hasReceivedMessages() {
        return hasReceivedMessages;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        wasReady = true;
        readyAtNanos = System.nanoTime();
        NodeId dialled = peer;
        if (isDialled && dialled != null) {
            links.onDialled(this, dialled);
        } else {
            context.executor().schedule(this::closeStranger, HELLO_MILLIS, TimeUnit.MILLISECONDS);
        }
        super.channelActive(context);
    }

    private void closeStranger() {
        if (peer == null) {
            channel.close();
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (peer == null && !readHello(in)) {
            return;
        }
        NodeId from = peer;
        while (from != null && channel.isActive() && in.readableBytes() >= Integer.BYTES) {
            int length = in.getInt(in.readerIndex());
            if (length < 1 || length > NotificationCodec.MAX_BYTES) {
                channel.close();
                return;
            }
            if (in.readableBytes() < Integer.BYTES + length) {
                return;
            }
            in.skipBytes(Integer.BYTES);
            byte[] frame = new byte[length];
            in.readBytes(frame);
            hasReceivedMessages = true;
            links.onFrame(channel, from, Bytes.wrap(frame));
        }
    }

    /** Returns true if the connection stays. */
    private boolean readHello(ByteBuf in) {
        byte[] received = new byte[in.readableBytes()];
        in.getBytes(in.readerIndex(), received);
        try {
            ElectionHello hello = ElectionHello.read(Bytes.wrap(received));
            if (hello == null) {
                return false;
            }
            in.skipBytes(hello.length());
            peer = links.onHello(this, hello);
        } catch (MalformedBytesException e) {
            links.warn("refused a connection to the election port: " + e.getMessage());
            channel.close();
        }
        if (peer == null) {
            in.skipBytes(in.readableBytes());
        }
        return peer != null;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        NodeId other = peer;
        if (other != null && !wasReady) {
            links.onDialFailed(other);
        } else if (other != null) {
            links.onClosed(this, other);
        }
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        links.onFailure(channel, cause);
        // The other server opens a new connection, or this one does when it has a vote to send.
        channel.close();
    }
}
