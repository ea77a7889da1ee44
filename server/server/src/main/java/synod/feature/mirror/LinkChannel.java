package synod.feature.mirror;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.MalformedBytesException;
import synod.server.loop.MirrorInputs;
import synod.server.security.Tls;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;

/**
 * One end of a link, after the WebSocket handshake. For the thread of its channel only.
 *
 * <p>It stops reading while several messages wait for the event loop. It closes the link if the other side does not read.
 */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class LinkChannel extends SimpleChannelInboundHandler<WebSocketFrame> implements MirrorLink {
    private static final Logger log = LoggerFactory.getLogger("mirror");
    private static final int MAX_UNSENT_BYTES = 3 * MirrorMessage.MAX_BYTES;
    private static final int IDLE_SECONDS = 30;

    /** Reading stops at this many waiting messages. So a ping with an acknowledgement costs no further system calls. */
    private static final int MAX_UNTAKEN = 4;

    /**
     * The link ends if the waiting messages are longer than this many of the longest ones. One read can contain hundreds of those
     * after compression. The window and the open requests for chunks keep a correct peer below this limit.
     */
    private static final int MAX_UNTAKEN_LONGEST = 6;

    private final Channel channel;
    private final MirrorInputs inputs;
    private final MirrorLink receiver;
    private final int maxBytes;
    private final MirrorFrames frames = new MirrorFrames();
    private final AtomicInteger untaken = new AtomicInteger();
    private final AtomicLong untakenBytes = new AtomicLong();
    private String reason = "the other side has closed the connection";
    private boolean isClosing;

    /**
     * Adds itself to the end of a pipeline.
     *
     * @param receiver a task; this class calls it on the event loop
     * @param maxBytes the maximum length of a received message
     */
    LinkChannel(Channel channel, MirrorInputs inputs, MirrorLink receiver, int maxBytes) {
        this.channel = channel;
        this.inputs = inputs;
        this.receiver = receiver;
        this.maxBytes = maxBytes;
        channel.pipeline()
                .addFirst(new IdleStateHandler(IDLE_SECONDS, 0, 0))
                .addLast(new WebSocketFrameAggregator(maxBytes), this);
        channel.closeFuture().addListener(closed -> {
            frames.close();
            String cause = reason;
            inputs.take(replica -> receiver.close(cause));
        });
    }

    @Override
    public void send(MirrorMessage message) {
        if (channel.bytesBeforeWritable() > MAX_UNSENT_BYTES) {
            fail("the other side does not read");
        } else if (channel.isActive()) {
            try {
                channel.writeAndFlush(new BinaryWebSocketFrame(Unpooled.wrappedBuffer(frames.pack(message))));
            } catch (LinkageError e) {
                refuse(withoutLibrary(e));
            }
        }
    }

    @Override
    public void close(String text) {
        isClosing = true;
        // The other side closes first. A close with unread input would discard the last messages, such as a refusal.
        channel.writeAndFlush(new CloseWebSocketFrame());
        channel.eventLoop().schedule(() -> fail(text), IDLE_SECONDS, TimeUnit.SECONDS);
    }

    private void fail(String text) {
        reason = text;
        channel.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
        if (frame instanceof CloseWebSocketFrame) {
            channel.close();
        } else if (frame instanceof PingWebSocketFrame && channel.isWritable()) {
            channel.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
        } else if (frame instanceof BinaryWebSocketFrame && channel.isActive() && !isClosing) {
            try {
                pass(ByteBufUtil.getBytes(frame.content()));
            } catch (MalformedBytesException e) {
                refuse(String.valueOf(e.getMessage()));
            } catch (LinkageError e) {
                refuse(withoutLibrary(e));
            }
        }
    }

    private void refuse(String text) {
        send(MirrorMessage.refusal(MirrorMessage.Reason.DENIED, text));
        fail(text);
    }

    /** Returns a text that is so short that it needs no compression. */
    private static String withoutLibrary(LinkageError cause) {
        log.error("cannot load the native library of zstd: {}", cause.toString());
        return "a server cannot load the library zstd: see its log. Give it a java.io.tmpdir that permits programs";
    }

    private void pass(byte[] frame) throws MalformedBytesException {
        MirrorMessage message = frames.unpack(frame, maxBytes);
        int length = MirrorFrames.messageLength(frame);
        if (untakenBytes.addAndGet(length) > (long) MAX_UNTAKEN_LONGEST * maxBytes) {
            throw new MalformedBytesException("the other side sends more than the link has room for");
        }
        if (untaken.incrementAndGet() >= MAX_UNTAKEN) {
            channel.config().setAutoRead(false);
        }
        inputs.take(replica -> {
            receiver.send(message);
            untakenBytes.addAndGet(-length);
            if (untaken.getAndDecrement() == MAX_UNTAKEN) {
                channel.eventLoop().execute(() -> channel.config().setAutoRead(untaken.get() < MAX_UNTAKEN));
            }
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            fail("no message for " + IDLE_SECONDS + " s");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(Tls.reason(cause));
    }
}
