package synod.bench.load;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import synod.testkit.Ports;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.Xid;

/** Server for tests of the load generator. It stores nothing, and shows one fault after some requests. */
public final class ScriptedServer implements AutoCloseable {
    /** Fault of the server. */
    public enum Fault {
        NONE,
        /** The server pauses once. */
        PAUSE,
        /** The server stops answering but keeps the connection. */
        SILENCE,
        WRONG_XID,
        ERROR_CODE,
        SHORT_REPLY,
        HANG_UP
    }

    /**
     * Number of requests on each connection before the fault. These are the preparations of the load generator and a few more. The
     * generator sends more requests at once, so every run reaches the fault.
     */
    private static final int SOUND = 5;

    private static final int DATA_BYTES = 100;

    /** Length of the pause. */
    public static final int PAUSE_MILLIS = 400;

    public final AtomicInteger closedSessions = new AtomicInteger();
    public final AtomicInteger creates = new AtomicInteger();
    private final List<DataOutputStream> watchers = new CopyOnWriteArrayList<>();
    private final AtomicInteger pauses = new AtomicInteger();
    private final ServerSocket listener = Ports.listen();
    private final Fault fault;

    public ScriptedServer(Fault fault) throws IOException {
        this.fault = fault;
        daemon(this::accept);
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), listener.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                daemon(() -> serve(socket));
            }
        } catch (IOException closed) {
            assert listener.isClosed() : closed;
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            in.readNBytes(in.readInt());
            out.writeInt(37);
            out.writeInt(0);
            out.writeInt(30_000);
            out.writeLong(1);
            out.writeInt(16);
            out.write(new byte[17]);
            out.flush();
            int count = 0;
            boolean goesOn = true;
            while (goesOn) {
                goesOn = answer(in, out, fault != Fault.NONE && ++count > SOUND);
            }
        } catch (EOFException gone) {
            // A client may close its connection without closing its session.
        } catch (IOException broken) {
            assert fault != Fault.NONE || listener.isClosed() : broken;
        }
    }

    private boolean answer(DataInputStream in, DataOutputStream out, boolean misbehaves) throws IOException {
        byte[] frame = in.readNBytes(in.readInt());
        ByteBuffer request = ByteBuffer.wrap(frame);
        int xid = request.getInt();
        int operation = request.getInt();
        int pathLength = operation == OpCode.CLOSE_SESSION || operation == OpCode.PING ? 0 : request.getInt();
        int length = ReplyLength.of(operation, pathLength, DATA_BYTES);
        if (misbehaves && fault == Fault.HANG_UP) {
            return false;
        }
        if (misbehaves && fault == Fault.SILENCE) {
            return true;
        }
        if (misbehaves && fault == Fault.SHORT_REPLY) {
            length -= 1;
        }
        if (misbehaves && fault == Fault.PAUSE && pauses.incrementAndGet() == 1) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
        if (operation == OpCode.CREATE) {
            creates.incrementAndGet();
        }
        if (operation == OpCode.CLOSE_SESSION) {
            closedSessions.incrementAndGet();
        }
        if (operation == OpCode.SET_DATA) {
            tellWatchers(request, pathLength);
        }
        if (operation == OpCode.GET_DATA && request.get(request.position() + pathLength) == 1) {
            watchers.add(out);
        }
        synchronized (out) {
            reply(out, xid, length, misbehaves);
        }
        return operation != OpCode.CLOSE_SESSION;
    }

    private void reply(DataOutputStream out, int xid, int length, boolean misbehaves) throws IOException {
        out.writeInt(length);
        out.writeInt(misbehaves && fault == Fault.WRONG_XID ? xid + 1 : xid);
        out.writeLong(1);
        out.writeInt(misbehaves && fault == Fault.ERROR_CODE ? ErrorCode.NO_NODE.code() : 0);
        out.write(new byte[length - ReplyLength.HEADER]);
        out.flush();
    }

    /** Notifies all watches, because all tests use the same znode. */
    private void tellWatchers(ByteBuffer request, int pathLength) throws IOException {
        byte[] path = new byte[pathLength];
        request.get(path);
        ByteBuffer event = ByteBuffer.allocate(4 + ReplyLength.HEADER + 12 + pathLength);
        event.putInt(ReplyLength.HEADER + 12 + pathLength);
        event.putInt(Xid.NOTIFICATION).putLong(-1).putInt(0);
        event.putInt(3).putInt(3).putInt(pathLength).put(path);
        for (DataOutputStream each : watchers) {
            synchronized (each) {
                each.write(event.array());
                each.flush();
            }
        }
        watchers.clear();
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "scripted-server");
        thread.setDaemon(true);
        thread.start();
    }
}
