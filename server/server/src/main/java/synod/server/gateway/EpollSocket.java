package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelException;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Socket of a client that is registered directly with epoll. A Netty channel would use more memory than the rest of an
 * idle session. The socket holds no buffer while there is nothing to send. Connections that need a pipeline, as for TLS,
 * keep their channels. {@code IoEventLoop.register} is public since Netty 4.2, but a new major version may change it.
 *
 * <p>Events are level-triggered: epoll repeats an event until all bytes are read or written. An event alone never
 * closes the socket, because it may belong to an earlier socket with the same file descriptor. Only the result of a
 * read or a write closes it.
 *
 * <p>For the event loop only.
 */
// Ignore these futures: the tasks report their results themselves.
@SuppressWarnings("FutureReturnValueIgnored")
final class EpollSocket implements ClientSocket, EpollIoHandle {
    private static final int READ = EpollIoOps.EPOLLIN.value();
    private static final int WRITE = EpollIoOps.EPOLLOUT.value();
    /** Epoll always reports errors. The flag is set because a registration must not be empty. */
    private static final int ERROR = EpollIoOps.EPOLLERR.value();

    /** The maximum number of reads per event, so that one busy client does not delay the others. */
    private static final int READS_AT_ONCE = 16;

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_NOTSENT_LOWAT = 25;

    private final EpollSockets shared;
    private final ClientConnection connection;
    private final Socket socket;
    private @Nullable IoRegistration registration;
    /** The oldest buffer to send; {@link #rest} has the others. */
    private @Nullable ByteBuf head;

    private @Nullable ArrayDeque<ByteBuf> rest;
    private byte interest;

    private boolean isReading = true;
    private boolean isFull;
    private boolean isClosing;
    private boolean isClosed;

    EpollSocket(EpollSockets shared, ClientConnection connection, Socket socket) {
        this.shared = shared;
        this.connection = connection;
        this.socket = socket;
    }

    /** Starts to receive events. */
    void start(IoRegistration registered) {
        registration = registered;
        update(false);
    }

    @Override
    public FileDescriptor fd() {
        return socket;
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public @Nullable InetSocketAddress localAddress() {
        return socket.localAddress();
    }

    @Override
    public boolean isSecure() {
        return false;
    }

    @Override
    public ByteBuf buffer(int capacity) {
        return shared.allocator().ioBuffer(capacity);
    }

    @Override
    public void handle(IoRegistration source, IoEvent event) {
        int ops = ((EpollIoEvent) event).ops().value();
        try {
            if ((ops & WRITE) != 0 && isFull) {
                onRoom();
            }
            if ((ops & ~WRITE) != 0) {
                read((ops & ~(WRITE | READ)) != 0);
            }
        } catch (Throwable e) {
            connection.onFailure(e);
        }
    }

    /** @param isBroken true to read even if reading is stopped, because only a read returns the error */
    private void read(boolean isBroken) throws IOException {
        for (int i = 0; i < READS_AT_ONCE && !isClosed && (isReading || isBroken); i++) {
            int capacity = Math.min(shared.readBytes(), connection.readBytes());
            ByteBuf in = buffer(capacity);
            try {
                int count = receive(in, capacity);
                if (count < 0) {
                    close();
                    return;
                }
                if (count > 0) {
                    in.writerIndex(count);
                    shared.onRead(count, capacity);
                    connection.onBytes(in);
                }
                if (count < capacity) {
                    return;
                }
            } finally {
                in.release();
            }
        }
    }

    /** Reads bytes and returns their number: 0 if there are none now, -1 at the end of the stream. */
    private int receive(ByteBuf in, int capacity) throws IOException {
        if (in.hasMemoryAddress()) {
            return socket.recvAddress(in.memoryAddress(), 0, capacity);
        }
        ByteBuffer window = in.internalNioBuffer(0, capacity);
        return socket.recv(window, window.position(), window.limit());
    }

    @Override
    public void write(ByteBuf bytes) {
        if (isClosed) {
            bytes.release();
            return;
        }
        if (head == null) {
            head = bytes;
        } else {
            if (rest == null) {
                rest = new ArrayDeque<>();
            }
            rest.addLast(bytes);
        }
    }

    @Override
    public void flush() {
        boolean wasWaiting = (interest & WRITE) != 0;
        long sentBefore = connection.sentBytes();
        try {
            boolean hasRoom = true;
            while (head != null && hasRoom) {
                hasRoom = sendHead(head);
            }
        } catch (IOException e) {
            connection.onFailure(e);
            return;
        }
        isFull = head != null;
        if (head == null) {
            rest = null;
            if (isClosing) {
                close();
                return;
            }
        }
        update(isFull);
        if (wasWaiting && connection.sentBytes() > sentBefore && !isClosing) {
            // Frequent flushes use the room before epoll reports it.
            connection.onDraining();
        }
    }

    private void onRoom() {
        if (isClosing) {
            flush();
        } else {
            update(false);
            connection.onDraining();
        }
    }

    /** Sends the oldest buffer. Returns true if all of it has left. */
    private boolean sendHead(ByteBuf out) throws IOException {
        int count = send(out);
        connection.onSent(count);
        if (out.skipBytes(count).isReadable()) {
            return false;
        }
        out.release();
        head = rest == null ? null : rest.pollFirst();
        return true;
    }

    /** Sends as much as the socket takes, and returns the number of bytes. */
    private int send(ByteBuf out) throws IOException {
        if (out.hasMemoryAddress()) {
            return socket.sendAddress(out.memoryAddress(), out.readerIndex(), out.writerIndex());
        }
        ByteBuffer window = out.internalNioBuffer(out.readerIndex(), out.readableBytes());
        return socket.send(window, window.position(), window.limit());
    }

    @Override
    public void closeAfterWriting() {
        if (isClosed || isClosing) {
            return;
        }
        isClosing = true;
        flush();
        if (!isClosed) {
            shared.loop().schedule(this::close, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        releaseAll();
        try {
            // Cancel first: a new socket can get the same file descriptor as soon as this one is closed.
            if (registration != null) {
                registration.cancel();
            }
            socket.close();
        } catch (IOException e) {
            connection.onFailure(e);
        }
        if (shared.loop().isShuttingDown()) {
            connection.onClosed();
        } else {
            shared.loop().execute(connection::onClosed);
        }
    }

    private void releaseAll() {
        if (head != null) {
            head.release();
            head = null;
        }
        if (rest != null) {
            rest.forEach(ByteBuf::release);
            rest = null;
        }
    }

    @Override
    public void setReading(boolean on) {
        isReading = on;
        update((interest & WRITE) != 0);
    }

    private void update(boolean isWriting) {
        int wanted = ERROR | (isReading ? READ : 0) | (isWriting ? WRITE : 0);
        if (wanted != interest && !isClosed && registration != null) {
            interest = (byte) wanted;
            registration.submit(EpollIoOps.valueOf(wanted));
        }
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public void limitKernelBytes(boolean isLimited) {
        try {
            if (!isClosed && !setLowWater(isLimited ? KERNEL_UNSENT_BYTES : 0)) {
                socket.setSendBufferSize(KERNEL_BUFFER_BYTES);
            }
        } catch (IOException e) {
            // The caller may be in the middle of a reply.
            shared.loop().execute(() -> connection.onFailure(e));
        }
    }

    /** Returns false if the kernel lacks the option, as some sandboxes do. */
    private boolean setLowWater(int bytes) {
        try {
            socket.setIntOpt(IPPROTO_TCP, TCP_NOTSENT_LOWAT, bytes);
            return true;
        } catch (IOException | ChannelException e) {
            return false;
        }
    }

    @Override
    public void reset() {
        isFull = false;
        try {
            if (!isClosed) {
                socket.setSoLinger(0);
            }
        } catch (IOException e) {
            connection.onFailure(e);
        }
        close();
    }
}
