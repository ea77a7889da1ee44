package synod.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Sends four-letter commands to a port on the loopback address, as the scripts of an operator do. */
public final class FourLetters {
    private static final int REPLY_MILLIS = 10_000;

    /** Short, because tests poll paused servers too. */
    private static final int PROBE_MILLIS = 2_000;

    private FourLetters() {}

    /** Returns the reply of a server that must be running. */
    public static String ask(int port, String word) throws IOException {
        return exchange(port, word.getBytes(StandardCharsets.US_ASCII), REPLY_MILLIS);
    }

    /** Returns the reply, or nothing if the server is down, paused or starting. Further bytes may follow the command. */
    static Optional<String> probe(int port, byte[] word) {
        try {
            return Optional.of(exchange(port, word, PROBE_MILLIS));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static String exchange(int port, byte[] word, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write(word);
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
