package synod.bench.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/** Client for ZooKeeper's four-letter commands. */
public final class FourLetters {
    private static final int TIMEOUT_MILLIS = 10_000;

    private FourLetters() {}

    /** Sends a command, and returns the complete answer. */
    public static String ask(InetSocketAddress server, String word) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, TIMEOUT_MILLIS);
            if (socket.getLocalPort() == server.getPort()) {
                // No server listens. The kernel chose the same port for this end and connected the socket to itself.
                throw new IOException("no server at " + server);
            }
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns the role of a server: leader, follower, observer or standalone. Empty if it does not serve clients yet. */
    public static Optional<String> mode(InetSocketAddress server) {
        try {
            return mode(ask(server, "srvr"));
        } catch (IOException e) {
            // A server that is still starting refuses connections or does not answer.
            return Optional.empty();
        }
    }

    /** Returns the role in an answer to {@code srvr}. */
    public static Optional<String> mode(String srvr) {
        return srvr.lines()
                .filter(line -> line.startsWith("Mode: "))
                .map(line -> line.substring("Mode: ".length()).strip())
                .findFirst();
    }

    /** Returns a value from an answer to {@code mntr}. Empty if the server does not report it. */
    public static OptionalLong metric(String mntr, String name) {
        return mntr.lines()
                .filter(line -> line.startsWith(name + "\t"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst();
    }
}
