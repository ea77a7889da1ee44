package synod.server;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The client of the {@link TrainingRun}. It writes the frames itself, so that the archive has no classes that only clients need. */
final class TrainingClient {
    private static final int CONNECT_BYTES = 45;
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int EXISTS = 3;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int GET_CHILDREN = 8;
    private static final int SYNC = 9;
    private static final int CLOSE_SESSION = -11;
    private static final int ALL_RIGHTS = 31;
    private static final int EPHEMERAL = 1;
    private static final int ANY_VERSION = -1;
    private static final int LARGE_VALUE_BYTES = 300_000;
    private static final int LARGE_WRITES = 5;
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int ATTEMPTS = 2_000;
    private static final long PAUSE_NANOS = 10_000_000L;

    private interface Body {
        void writeTo(DataOutputStream body) throws IOException;
    }

    private TrainingClient() {}

    /** Sends one request of each usual kind. */
    static void sendRequests(int port) throws IOException {
        send(port, "data".getBytes(StandardCharsets.US_ASCII), 1);
    }

    /** The same, with writes that fill some segments of the journal. */
    static void sendLargeRequests(int port) throws IOException {
        send(port, new byte[LARGE_VALUE_BYTES], LARGE_WRITES);
    }

    private static void send(int port, byte[] value, int writes) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                frame(out, body -> body.write(new byte[CONNECT_BYTES]));
                if (!skipFrame(in)) {
                    // The server has closed the connection because it is not serving yet.
                    LockSupport.parkNanos(PAUSE_NANOS);
                    continue;
                }
                for (Body request : requests(value, writes)) {
                    frame(out, request);
                    skipFrame(in);
                }
                return;
            }
        }
    }

    private static List<Body> requests(byte[] value, int writes) {
        List<Body> all = new ArrayList<>();
        all.add(body -> {
            header(body, CREATE, "/training");
            text(body, "data");
            body.writeInt(1);
            body.writeInt(ALL_RIGHTS);
            text(body, "world");
            text(body, "anyone");
            body.writeInt(EPHEMERAL);
        });
        all.addAll(Collections.nCopies(writes, body -> {
            header(body, SET_DATA, "/training");
            body.writeInt(value.length);
            body.write(value);
            body.writeInt(ANY_VERSION);
        }));
        all.add(body -> header(body, SYNC, "/"));
        all.add(watch(GET_DATA, "/training"));
        all.add(watch(GET_CHILDREN, "/"));
        all.add(watch(EXISTS, "/training"));
        all.add(body -> {
            header(body, DELETE, "/training");
            body.writeInt(ANY_VERSION);
        });
        all.add(body -> {
            body.writeInt(1);
            body.writeInt(CLOSE_SESSION);
        });
        return all;
    }

    private static Body watch(int operation, String path) {
        return body -> {
            header(body, operation, path);
            body.write(1);
        };
    }

    private static void header(DataOutputStream body, int operation, String path) throws IOException {
        body.writeInt(1);
        body.writeInt(operation);
        text(body, path);
    }

    private static void text(DataOutputStream body, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        body.writeInt(bytes.length);
        body.write(bytes);
    }

    private static void frame(DataOutputStream out, Body content) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        content.writeTo(new DataOutputStream(body));
        out.writeInt(body.size());
        body.writeTo(out);
        out.flush();
    }

    private static boolean skipFrame(DataInputStream in) throws IOException {
        byte[] length = in.readNBytes(4);
        if (length.length < 4) {
            return false;
        }
        in.skipNBytes(ByteBuffer.wrap(length).getInt());
        return true;
    }
}
