package synod.server.peers;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.LoginPacket;
import synod.server.security.PeerExchange;
import synod.server.security.Tls;

/**
 * Handler that runs the SASL login of a connection between servers. It hides the connection from the next handler until
 * {@link #pass}. The time, the bytes and the steps of a login have limits, and the mechanism runs on another thread.
 */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
abstract class LoginGate extends ChannelInboundHandlerAdapter {
    static final int LOGIN_MILLIS = 10_000;

    private static final Logger log = LoggerFactory.getLogger("peers");
    private static final int MAX_STEPS = 6;
    static final int MAX_HELD_BYTES = LoginPacket.MAX_TOKEN_BYTES + 16 * 1024;

    final SocketChannel channel;
    final PeerExchange exchange;
    private final PeerGuard guard;
    private final Executor threads;

    /** The received bytes that are not read yet. The garbage collector frees this buffer. */
    private final ByteBuf held = Unpooled.buffer();

    private @Nullable Future<?> timer;
    private int steps;
    private boolean isEvaluating;
    private boolean isEnded;

    LoginGate(PeerGuard guard, SocketChannel channel, PeerExchange exchange, Executor threads) {
        this.guard = guard;
        this.channel = channel;
        this.exchange = exchange;
        this.threads = threads;
    }

    /** Continues with the received bytes. */
    abstract void advance() throws MalformedBytesException;

    /** Continues with the result of {@link #evaluate}. */
    abstract void onAnswer(Bytes answer);

    /** Handles the end of the connection, or of the time, before the login is complete. */
    abstract void onSilence(boolean isClosed);

    /** Returns the start of the log line for a failed login. */
    abstract String failure();

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!isEnded) {
            timer = context.executor().schedule(() -> onSilence(false), LOGIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public final void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (!isEnded) {
            held.writeBytes(in);
        }
        in.release();
        proceed();
    }

    private void proceed() {
        try {
            if (!isEnded && !isEvaluating) {
                advance();
            }
            if (!isEnded && held.writerIndex() > MAX_HELD_BYTES) {
                fail("it has sent more than " + MAX_HELD_BYTES + " bytes during the login");
            }
        } catch (MalformedBytesException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the unread bytes. They are valid until more arrive. */
    final Bytes unread() {
        return Bytes.wrap(held.array(), held.arrayOffset() + held.readerIndex(), held.readableBytes());
    }

    final void skip(int length) {
        held.skipBytes(length);
    }

    /** Takes the next packet; null if it is not complete yet. */
    final @Nullable LoginPacket takePacket() throws MalformedBytesException {
        LoginPacket packet = LoginPacket.read(unread());
        if (packet != null) {
            skip(packet.length());
            held.discardReadBytes();
        }
        return packet;
    }

    final void send(LoginPacket.Status status, Bytes token) {
        channel.writeAndFlush(
                Unpooled.wrappedBuffer(new LoginPacket(status, token).encoded().toArray()));
    }

    /** Gives a token to the mechanism. If the queue of its thread is full, the login ends by its timeout. */
    final void evaluate(Bytes token) {
        steps++;
        if (steps > MAX_STEPS) {
            fail("the login has more than " + MAX_STEPS + " steps");
            return;
        }
        isEvaluating = true;
        offload(() -> {
            if (channel.isOpen()) {
                Runnable result = resultOf(token);
                try {
                    channel.eventLoop().execute(() -> onEvaluated(result));
                } catch (RejectedExecutionException e) {
                    log.debug("dropped a login because the server stops", e);
                }
            }
        });
    }

    private void onEvaluated(Runnable result) {
        isEvaluating = false;
        if (!isEnded) {
            result.run();
            proceed();
        }
    }

    /** Runs a call of the exchange on its thread. */
    final void offload(Runnable call) {
        threads.execute(call);
    }

    private Runnable resultOf(Bytes token) {
        try {
            Bytes answer = exchange.evaluate(token);
            return () -> onAnswer(answer);
        } catch (SaslException | RuntimeException e) {
            // The token can contain anything, and Java's mechanisms throw many exceptions for invalid input.
            return () -> fail(Tls.reason(e));
        }
    }

    /**
     * Hands the connection to the next handler.
     *
     * @param before bytes for that handler that have preceded the login
     */
    final void pass(Bytes before) {
        end();
        ChannelHandlerContext context = channel.pipeline().context(this);
        ByteBuf first = Unpooled.wrappedBuffer(before.toArray(), unread().toArray());
        channel.pipeline().remove(this);
        context.fireChannelActive();
        if (first.isReadable()) {
            context.fireChannelRead(first);
            context.fireChannelReadComplete();
        }
    }

    /** Logs the reason, and closes the connection. */
    void fail(String reason) {
        guard.warn(failure(), reason);
        close();
    }

    final void close() {
        end();
        channel.close();
    }

    private void end() {
        isEnded = true;
        guard.onEnded(this);
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public final void channelInactive(ChannelHandlerContext context) {
        if (!isEnded) {
            onSilence(true);
        }
        context.fireChannelInactive();
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (Tls.isTlsFailure(cause) || timer == null) {
            // The next handler reports this. The login is not the cause.
            end();
        }
        context.fireExceptionCaught(cause);
    }
}
