package synod.cli;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import synod.server.Logs;

/**
 * Runs some commands against a simulated server, so that the launcher can save the classes they load. With saved classes a
 * command starts faster.
 */
public final class CliTrainingRun {
    private static final int SESSION_MILLIS = 10_000;
    /** Length of the reply to every request. The zeros mean an empty list, no data, and a Stat of zeros. */
    private static final int BODY_BYTES = 128;

    private static final int CLOSE_SESSION = -11;

    private CliTrainingRun() {}

    /** Runs the commands once. */
    public static void main(String[] args) throws IOException {
        Logs.installForCommand();
        try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread thread = new Thread(() -> answerAll(server), "synod-training-run");
            thread.setDaemon(true);
            thread.start();
            String address = "127.0.0.1:" + server.getLocalPort();
            for (String verb : List.of("get", "ls", "stat", "set", "create", "delete", "acl", "tree")) {
                if (verb.equals("set") || verb.equals("create")) {
                    Main.run(verb, "--server", address, "/training", "data");
                } else {
                    Main.run(verb, "--server", address, "/training");
                }
            }
            Main.run("get", "--json", "--stat", "--server", address, "/training");
            // There is no lock service. The attempt to connect loads most classes of its client.
            Main.run("locks", "--locks", "127.0.0.1:1", "--connect-timeout", "0.2");
            Main.run("get", "--help");
            Main.run("--help");
            Main.run("--version");
            // This loads the classes of all other commands and their options.
            Main.line(Verbs.ALL);
        }
    }

    private static void answerAll(ServerSocket server) {
        boolean isOver = false;
        while (!isOver) {
            try (Socket socket = server.accept()) {
                socket.setTcpNoDelay(true);
                answer(new DataInputStream(socket.getInputStream()), new DataOutputStream(socket.getOutputStream()));
            } catch (IOException e) {
                // One command has ended, or all of them.
                isOver = server.isClosed();
            }
        }
    }

    private static void answer(DataInputStream in, DataOutputStream out) throws IOException {
        readFrame(in);
        out.writeInt(37);
        out.writeInt(0);
        out.writeInt(SESSION_MILLIS);
        out.writeLong(1);
        out.writeInt(16);
        out.write(new byte[17]);
        out.flush();
        while (true) {
            DataInputStream request = new DataInputStream(new java.io.ByteArrayInputStream(readFrame(in)));
            int xid = request.readInt();
            boolean isLast = request.readInt() == CLOSE_SESSION;
            out.writeInt(16 + BODY_BYTES);
            out.writeInt(xid);
            out.writeLong(1);
            out.writeInt(0);
            out.write(new byte[BODY_BYTES]);
            out.flush();
            if (isLast) {
                return;
            }
        }
    }

    private static byte[] readFrame(DataInputStream in) throws IOException {
        byte[] frame = new byte[in.readInt()];
        if (in.readNBytes(frame, 0, frame.length) < frame.length) {
            throw new EOFException("incomplete frame");
        }
        return frame;
    }
}
