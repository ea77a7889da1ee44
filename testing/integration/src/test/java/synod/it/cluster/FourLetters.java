package synod.it.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Sends four-letter commands, as the scripts of an operator do. */
final class FourLetters {
    private static final int TIMEOUT_MILLIS = 2_000;

    private FourLetters() {}

    /** Returns the reply. It is empty if the server is down, paused or starting. */
    static Optional<String> ask(int port, String word) {
        return ask(port, word.getBytes(StandardCharsets.US_ASCII));
    }

    /** Sends a command with further bytes after it. */
    static Optional<String> ask(int port, byte[] word) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(word);
            socket.getOutputStream().flush();
            return Optional.of(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
