package synod.server;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import synod.server.config.ServerConfiguration;
import synod.server.process.HostEnvironment;

/**
 * Program that runs servers in a temporary folder and sends them requests, so that the launcher can save the loaded
 * classes. It starts a server alone twice, then an ensemble whose leader it stops. With saved classes, a server starts
 * faster, and an election does not wait for classes to load.
 */
public final class TrainingRun {
    /** The second start reads a snapshot and a journal. */
    private static final int STARTS = 2;

    private static final int MEMBERS = 3;

    private static final int CONNECT_BYTES = 45;
    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int EXISTS = 3;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int GET_CHILDREN = 8;
    private static final int CLOSE_SESSION = -11;
    private static final int ALL_RIGHTS = 31;
    private static final int ANY_VERSION = -1;
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int ATTEMPTS = 2_000;
    private static final long PAUSE_NANOS = 10_000_000L;

    private interface Body {
        void writeTo(DataOutputStream body) throws IOException;
    }

    private TrainingRun() {}

    /** Runs all servers once. */
    public static void main(String[] args) throws IOException {
        Libraries.settle();
        Logs.install();
        Path folder = Files.createTempDirectory("synod-training-run");
        try {
            String text = "dataDir=" + folder.toString().replace("\\", "\\\\")
                    + "\nclientPort=0\nclientPortAddress=127.0.0.1\nsnapCount=4\n";
            ServerConfiguration configuration =
                    Features.ALL.parser().parse(text, "training run", new TreeMap<>(), path -> null);
            for (int start = 0; start < STARTS; start++) {
                try (Server server =
                        Server.start(configuration, Features.ALL, new ProcessEnd(), HostEnvironment.real())) {
                    sendRequests(server.clientPort());
                }
            }
            runEnsemble(folder);
        } finally {
            delete(folder);
            Logs.flush();
        }
    }

    /** Sends requests to each member, then stops the leader and sends requests to the other members. */
    private static void runEnsemble(Path folder) throws IOException {
        String lines = serverLines();
        List<Server> members = new ArrayList<>();
        try {
            for (int number = 1; number <= MEMBERS; number++) {
                String myid = Integer.toString(number);
                String text = "dataDir=" + folder.resolve(myid).toString().replace("\\", "\\\\")
                        + "\nclientPort=0\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\n" + lines;
                ServerConfiguration configuration =
                        Features.ALL.parser().parse(text, "training run", new TreeMap<>(), path -> myid);
                members.add(Server.start(configuration, Features.ALL, new ProcessEnd(), HostEnvironment.real()));
            }
            for (Server member : members) {
                sendRequests(member.clientPort());
            }
            for (Server leader : members.stream().filter(Server::isLeading).toList()) {
                leader.close();
                members.remove(leader);
            }
            for (Server member : members) {
                sendRequests(member.clientPort());
            }
        } finally {
            members.forEach(Server::close);
        }
    }

    private static String serverLines() throws IOException {
        List<ServerSocket> free = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (int number = 1; number <= MEMBERS; number++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            free.add(socket);
            int port = socket.getLocalPort();
            lines.append("server." + number + "=127.0.0.1:" + port + ":" + port + "\n");
        }
        for (ServerSocket socket : free) {
            socket.close();
        }
        return lines.toString();
    }

    private static void sendRequests(int port) throws IOException {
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
                for (Body request : requests()) {
                    frame(out, request);
                    skipFrame(in);
                }
                return;
            }
        }
    }

    private static List<Body> requests() {
        return List.of(
                body -> {
                    header(body, CREATE, "/training");
                    text(body, "data");
                    body.writeInt(1);
                    body.writeInt(ALL_RIGHTS);
                    text(body, "world");
                    text(body, "anyone");
                    body.writeInt(0);
                },
                body -> {
                    header(body, SET_DATA, "/training");
                    text(body, "more data");
                    body.writeInt(ANY_VERSION);
                },
                body -> {
                    header(body, GET_DATA, "/training");
                    body.write(1);
                },
                body -> {
                    header(body, GET_CHILDREN, "/");
                    body.write(1);
                },
                body -> {
                    header(body, EXISTS, "/training");
                    body.write(0);
                },
                body -> {
                    header(body, DELETE, "/training");
                    body.writeInt(ANY_VERSION);
                },
                body -> {
                    body.writeInt(1);
                    body.writeInt(CLOSE_SESSION);
                });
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
        in.skipNBytes(java.nio.ByteBuffer.wrap(length).getInt());
        return true;
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
