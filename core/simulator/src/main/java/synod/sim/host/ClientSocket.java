package synod.sim.host;

import java.util.ArrayDeque;
import synod.kernel.Bytes;
import synod.replica.port.AddressMemory;
import synod.replica.port.LimitedConnection;
import synod.wire.zookeeper.Xid;

/** The server's socket for a client of ZooKeeper's protocol. Bytes wait in it while the server does not read. */
final class ClientSocket extends LimitedConnection {
    /** A request that the server has read and not answered. */
    private record Open(int length, boolean isPing) {}

    private static final int TIMEOUT_OFFSET = Integer.BYTES;

    boolean isReadPlanned;

    private final SimClientPort port;
    private final long number;
    private final ArrayDeque<Bytes> unread = new ArrayDeque<>();
    private final ArrayDeque<Open> open = new ArrayDeque<>();
    private final FrameOrder order;

    /** The bytes that the server has read of the first unread frame. */
    private int readOfFirst;

    /** The bytes at the end of the unread frames that are still in the network. */
    private int lateBytes;

    private int unreadBytes;
    private boolean hasConnectRequest;
    private boolean hasSession;
    private int timeoutMillis;
    private boolean waitsForMemory;
    private boolean isPausedByReplica;
    private boolean isClosed;

    ClientSocket(SimClientPort port, long number, AddressMemory address) {
        super(address);
        this.port = port;
        this.order = new FrameOrder(port.hasKeepalives());
        this.number = number;
    }

    /** Takes a frame from the network. Its bytes follow those that are late. */
    void add(Bytes frame) {
        unread.addLast(frame);
        unreadBytes += frame.length();
        lateBytes += lateBytes > 0 ? frame.length() : 0;
    }

    /** Holds the second half of the last frame back until {@link #deliverLateBytes}. Returns false if bytes are late already. */
    boolean delayEndOfLastFrame() {
        if (lateBytes > 0) {
            return false;
        }
        lateBytes = (unread.getLast().length() + 1) / 2;
        return true;
    }

    void deliverLateBytes() {
        lateBytes = 0;
    }

    boolean isReadable() {
        return !isClosed && unreadBytes > lateBytes && !waitsForMemory && !isPausedByReplica && !isPausedForOutput();
    }

    boolean isDrained() {
        return unreadBytes == 0;
    }

    /** Reads once, as much as the memory allows. A frame that is complete is processed even if reading stops meanwhile. */
    void read() {
        int left = Math.min(unreadBytes - lateBytes, port.memory().readBytes(this));
        unreadBytes -= left;
        countRead(left);
        while (!isClosed
                && !unread.isEmpty()
                && readOfFirst + left >= unread.getFirst().length()) {
            Bytes frame = unread.removeFirst();
            left -= frame.length() - readOfFirst;
            readOfFirst = 0;
            onFrame(frame);
        }
        if (!isClosed) {
            readOfFirst += left;
            port.memory().onRead(this, readOfFirst == 0 ? 0 : unread.getFirst().length(), readOfFirst);
        }
    }

    private void onFrame(Bytes frame) {
        boolean isConnect = !hasConnectRequest;
        if (port.admits(frame, isConnect)) {
            hasConnectRequest = true;
            open.addLast(new Open(frame.length(), !isConnect && intAt(frame, 0) == Xid.PING));
            order.onRequest(frame);
            port.onRequest(this, frame);
        } else {
            closeNow();
        }
    }

    /** Finds the request that each of these frames answers. */
    void onReplies(Bytes frames) {
        order.onReplies(frames);
        for (int at = 0; at < frames.length(); at += Integer.BYTES + intAt(frames, at)) {
            int body = at + Integer.BYTES;
            Open answered;
            if (!hasSession) {
                hasSession = true;
                timeoutMillis = intAt(frames, body + TIMEOUT_OFFSET);
                answered = open.pollFirst();
            } else if (intAt(frames, body) == Xid.PING) {
                answered = !open.isEmpty() && open.getFirst().isPing ? open.pollFirst() : null;
            } else {
                answered = intAt(frames, body) == Xid.NOTIFICATION ? null : open.pollFirst();
            }
            if (answered != null) {
                port.onAnswered(this, answered.length);
            }
        }
    }

    private static int intAt(Bytes bytes, int at) {
        int value = 0;
        for (int i = at; i < at + Integer.BYTES; i++) {
            value = value << 8 | (bytes.at(i) & 0xff);
        }
        return value;
    }

    void setReading(boolean on) {
        isPausedByReplica = !on;
    }

    /** Reads no more. Returns false if the socket was closed before. */
    boolean close() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        return wasOpen;
    }

    /** Returns true if the server holds no byte of a request of this connection. */
    boolean isIdle() {
        return open.isEmpty() && readOfFirst == 0;
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public void waitForMemory(boolean waits) {
        if (waits && !waitsForMemory) {
            port.count("connection waits for memory");
        }
        waitsForMemory = waits;
        port.planRead();
    }

    @Override
    public boolean isPausedByReplica() {
        return isPausedByReplica;
    }

    @Override
    public boolean isWritable() {
        return port.isWritable(number);
    }

    @Override
    public boolean isSessionless() {
        return !hasSession;
    }

    @Override
    public long timeoutMillis() {
        return timeoutMillis;
    }

    @Override
    public int outstanding() {
        return open.size();
    }

    @Override
    public long outstandingBytesAbove(int threshold) {
        long bytes = 0;
        for (Open request : open) {
            bytes += request.length > threshold ? request.length : 0;
        }
        return bytes;
    }

    @Override
    public void closeNow() {
        port.closeNow(this);
    }
}
