package synod.server.peers;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerCodec;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.LoginPacket;
import synod.server.net.FrameCutter;
import synod.server.net.MalformedFrameException;
import synod.server.security.Tls;
import synod.server.security.TlsOrPlain;

/**
 * Connection between two servers. Each side first sends a {@link PeerHello}, then messages. A message is its length
 * (int), the CRC-32C of its body, and the body. The server that dials sends its greeting first, so that a stranger
 * learns nothing from connecting.
 */
// Ignore these futures: a failed write or close also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class PeerConnection extends ChannelInboundHandlerAdapter implements FrameCutter.Sink {
    private static final int HEADER_BYTES = 8;
    private static final int MAX_PENDING_BYTES = 64 * 1024;
    private static final int HELLO_MILLIS = 5_000;

    /** The node hears at this interval of a message that takes long to arrive. */
    private static final long RECEIVING_NANOS = 25_000_000L;

    private final PeerLinks links;
    private final Channel channel;

    /** The server at the other end. On an accepted connection it is null until the peer's greeting arrives. */
    private @Nullable NodeId peer;

    private final boolean isDialled;
    private final byte[] hello = new byte[PeerHello.LENGTH];
    private int helloFilled;
    private boolean isOpen;
    private boolean wasOpen;

    /**
     * True if the certificate or principal of the peer names the host of no server line. The node sees the connection, because
     * it adds only connected servers, but no message passes in either direction.
     */
    private boolean isMuted;

    /** Null unless the peer has the number of a member, and is not at its address. */
    private @Nullable Substitute substitute;

    /** The ensemble in the greeting of the peer; 0 for none. */
    private long ensembleOfPeer;

    /** True if this server had an ensemble at its greeting, or has got one that allows this connection. */
    private boolean fitsEnsemble;

    private boolean isForeign;
    private boolean isFlushPending;
    private boolean hasReceivedMessages;
    private PeerHello.Start start = PeerHello.Start.NONE;
    private @Nullable PeerHello accepted;
    private long heardAtNanos;
    private long reportedAtNanos;
    private long partialBytes;
    private final FrameCutter cutter;
    private final CRC32C checksum = new CRC32C();
    private @Nullable ByteBuf pending;

    PeerConnection(PeerLinks links, Channel channel, @Nullable NodeId dialled) {
        this.links = links;
        this.channel = channel;
        this.peer = dialled;
        this.isDialled = dialled != null;
        this.cutter = new FrameCutter(HEADER_BYTES, 1, links.settings().maxFrameBytes());
    }

    Channel channel() {
        return channel;
    }

    @Nullable
    NodeId peer() {
        return peer;
    }

    InetAddress remoteHost() {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    InetAddress localHost() {
        return ((InetSocketAddress) channel.localAddress()).getAddress();
    }

    boolean isDialled() {
        return isDialled;
    }

    boolean isMuted() {
        return isMuted;
    }

    @Nullable
    Substitute substitute() {
        return substitute;
    }

    /** Returns the greeting of the peer; null until it is accepted. */
    @Nullable
    PeerHello said() {
        return accepted;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Returns true if both greetings were accepted, also after the end of the connection. */
    boolean wasOpen() {
        return wasOpen;
    }

    /** Returns true if the peer has sent a message after its greeting, which means that it accepts this server. */
    boolean hasReceivedMessages() {
        return hasReceivedMessages;
    }

    /** Returns the time at which the last bytes arrived, in monotonic nanoseconds. */
    long heardAtNanos() {
        return heardAtNanos;
    }

    /** Returns the approximate length of the part of a message that has arrived. */
    long partialBytes() {
        return partialBytes;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        NodeId dialled = peer;
        if (dialled != null) {
            sayHello(dialled, false);
        }
        context.executor()
                .schedule(
                        () -> {
                            if (!isOpen) {
                                channel.close();
                            }
                        },
                        HELLO_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void sayHello(NodeId to, boolean isDoubted) {
        ByteWriter out = new ByteWriter(PeerHello.LENGTH);
        fitsEnsemble = links.ensembleId() != 0;
        links.hello(to, this, isDoubted).encode(out);
        channel.writeAndFlush(Unpooled.wrappedBuffer(out.array(), 0, out.length()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (helloFilled < hello.length) {
                if (helloFilled == 0 && in.isReadable() && TlsOrPlain.isTls(in.getByte(in.readerIndex()))) {
                    links.onUnexpectedTls(this);
                    channel.close();
                    return;
                }
                int taken = Math.min(hello.length - helloFilled, in.readableBytes());
                in.readBytes(hello, helloFilled, taken);
                helloFilled += taken;
                if (helloFilled >= PeerHello.MAGIC_LENGTH) {
                    checkMagic();
                }
                if (helloFilled < hello.length) {
                    return;
                }
                onHello(PeerHello.decode(new ByteReader(Bytes.wrap(hello.clone()))));
            }
            if (isOpen && !staysSilent()) {
                heardAtNanos = System.nanoTime();
                partialBytes += in.readableBytes();
                cutter.accept(in, this);
                onPartReceived();
            }
        } catch (MalformedBytesException | MalformedFrameException e) {
            links.onMalformed(this, String.valueOf(e.getMessage()));
            channel.close();
        } finally {
            in.release();
        }
    }

    /** Returns true if this connection is muted. If its server is added, it ends, and the next one is judged again. */
    private boolean staysSilent() {
        NodeId other = peer;
        if (isMuted && other != null && links.isExpected(other)) {
            // Not during this call: the node may be sending, and must not hear of the end meanwhile.
            channel.eventLoop().execute(channel::close);
        }
        return isMuted;
    }

    /**
     * Returns true if this server has joined an ensemble since its greeting, and the peer may have another one. Messages do not name their
     * ensemble, so the connection ends, and the next one is judged again. Founders keep theirs: each waits for the voters that it reaches.
     */
    private boolean isForeign() {
        if (!fitsEnsemble && !isForeign && links.ensembleId() != 0) {
            fitsEnsemble = ensembleOfPeer == 0 ? links.events().votes() : ensembleOfPeer == links.ensembleId();
            isForeign = !fitsEnsemble;
            if (isForeign) {
                // Not during this call: the node may be sending, and must not hear of the end meanwhile.
                channel.eventLoop().execute(channel::close);
            }
        }
        return isForeign;
    }

    private void checkMagic() throws MalformedBytesException {
        if (LoginPacket.isAtStartOf(Bytes.wrap(hello))) {
            throw new MalformedBytesException("it logs in with SASL: set quorum.auth.enableSasl=true on this server");
        }
        PeerHello.checkMagic(new ByteReader(Bytes.wrap(hello)));
    }

    private void onPartReceived() {
        NodeId from = peer;
        if (!isOpen || from == null || cutter.isBetweenFrames()) {
            return;
        }
        links.buffers().onPartReceived(this);
        if (heardAtNanos - reportedAtNanos >= RECEIVING_NANOS) {
            reportedAtNanos = heardAtNanos;
            links.events().onPeerBytes(from);
        }
    }

    private void onHello(PeerHello said) {
        boolean isElsewhere = links.doubts(said, this);
        if (isElsewhere && links.admitsSubstitute(said, this)) {
            substitute = new Substitute(said, remoteHost(), localHost());
        }
        isMuted = substitute == null && links.isStranger(said, this);
        if (isMuted && links.isExpected(said.from())) {
            if (isElsewhere && links.events().admitsGuests()) {
                links.onDoubted(said, this);
            }
            // No answer: the greeting describes the ensemble.
            channel.close();
            return;
        }
        boolean isDoubted = (isElsewhere && substitute == null) || said.place().doubtsReceiver();
        String objection = links.objection(said, this);
        if (isDialled && said.from().equals(peer)) {
            links.onAnswer(said);
        }
        if (objection == null && !isDoubted && !isMuted && substitute == null) {
            objection = links.objectionToStart(said, this);
        }
        if (!isDialled) {
            // Answer a refused peer too, so that it can log the reason.
            sayHello(said.from(), isDoubted);
        }
        if (objection == null && isDoubted) {
            links.onDoubted(said, this);
        }
        if (objection == null && (isDoubted || links.isSurplus(said.from(), this))) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        if (objection != null) {
            links.onRefused(this, said, objection);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        peer = said.from();
        start = said.start();
        accepted = said;
        ensembleOfPeer = said.ensembleId();
        isOpen = true;
        wasOpen = true;
        reportedAtNanos = System.nanoTime();
        links.buffers().add(this);
        links.onOpen(this, said);
    }

    @Override
    public boolean onFrame(int expected, Bytes body) {
        NodeId from = peer;
        if (!isOpen || from == null || isForeign()) {
            return false;
        }
        if (links.isLeftover(from)) {
            drop();
            return false;
        }
        partialBytes = 0;
        reportedAtNanos = heardAtNanos;
        checksum.reset();
        checksum.update(body.array(), body.offset(), body.length());
        if ((int) checksum.getValue() != expected) {
            links.onMalformed(this, "a message was altered on its way: its checksum does not fit");
            channel.close();
            return false;
        }
        PeerMessage message;
        try {
            message = PeerCodec.decode(body);
        } catch (MalformedBytesException e) {
            links.onMalformed(this, String.valueOf(e.getMessage()));
            channel.close();
            return false;
        }
        if (substitute != null) {
            links.onSubstituteMessage(this, substitute, message);
            return isOpen;
        }
        if (!hasReceivedMessages) {
            // Only now has the peer checked its folder. An old copy must not replace the start that reveals it.
            links.starts().remember(from, start);
        }
        hasReceivedMessages = true;
        links.events().onPeerMessage(from, message);
        return isOpen;
    }

    /** Adds an encoded message to the next flush. Drops it if there is no room. */
    void send(byte[] body, int length, int crc) {
        if (!isOpen || staysSilent() || isForeign() || !links.buffers().admits(this, length)) {
            return;
        }
        if (length > MAX_PENDING_BYTES) {
            // A buffer that grows would reserve more than the message needs.
            writePending();
        }
        ByteBuf into = pending;
        if (into == null) {
            into = channel.alloc().ioBuffer(Math.max(1024, HEADER_BYTES + length));
            pending = into;
        }
        into.writeInt(length).writeInt(crc).writeBytes(body, 0, length);
        if (into.readableBytes() > MAX_PENDING_BYTES) {
            writePending();
        }
        if (!isFlushPending) {
            isFlushPending = true;
            links.flushLater(this);
        }
    }

    void flush() {
        isFlushPending = false;
        writePending();
        channel.flush();
    }

    private void writePending() {
        ByteBuf out = pending;
        if (out != null) {
            pending = null;
            channel.write(out, channel.voidPromise());
        }
    }

    /** Returns the number of bytes that wait for the peer. */
    long queuedBytes() {
        ByteBuf out = pending;
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return (out == null ? 0 : out.readableBytes()) + (buffer == null ? 0 : buffer.totalPendingWriteBytes());
    }

    /** Closes this connection at once: no further message is read or written. */
    void drop() {
        isOpen = false;
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        isOpen = false;
        ByteBuf out = pending;
        if (out != null) {
            pending = null;
            out.release();
        }
        links.buffers().remove(this);
        links.onClosed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // Do not log an IOException: it is normal that a peer disconnects.
        if (Tls.isTlsFailure(cause)) {
            links.onTlsFailure(this, Tls.reason(cause));
        } else if (!(cause instanceof IOException)) {
            links.onFailure(this, cause);
        }
        channel.close();
    }

    @Override
    public String toString() {
        return String.valueOf(channel.remoteAddress());
    }
}
