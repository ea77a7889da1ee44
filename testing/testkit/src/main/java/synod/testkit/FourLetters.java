package synod.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;

/** Sends four-letter commands as the scripts of an operator do, and reads the replies. */
public final class FourLetters {
    private static final int REPLY_MILLIS = 10_000;

    /** Short, because tests poll paused servers too. */
    private static final int PROBE_MILLIS = 2_000;

    private FourLetters() {}

    /** Returns the reply of a server on the loopback address, which must be running. */
    public static String ask(int port, String word) throws IOException {
        return ask(loopback(port), word);
    }

    /** Returns the reply of a server that must be running. */
    public static String ask(InetSocketAddress server, String word) throws IOException {
        return ask(server, word, REPLY_MILLIS);
    }

    /** Returns the reply of a server, and fails if it is silent for this time. */
    public static String ask(InetSocketAddress server, String word, int timeoutMillis) throws IOException {
        return exchange(server, word.getBytes(StandardCharsets.US_ASCII), timeoutMillis);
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

    /** Returns the reply, or nothing if the server is down, paused or starting. Further bytes may follow the command. */
    static Optional<String> probe(int port, byte[] word) {
        try {
            return Optional.of(exchange(loopback(port), word, PROBE_MILLIS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static String exchange(InetSocketAddress server, byte[] word, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(server, timeoutMillis);
            if (socket.getLocalPort() == server.getPort()) {
                // No server listens. The kernel chose the same port for this end and connected the socket to itself.
                throw new IOException("no server at " + server);
            }
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(word);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
