package synod.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Another HTTP program. It records the heads of all requests, answers each with an empty JSON object, and keeps the connection open. */
public final class HttpDecoy implements AutoCloseable {
    private final ServerSocket listener;
    private final byte[] answer;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    /** @param status for example {@code 200 OK} */
    public HttpDecoy(ServerSocket listener, String status) {
        this.listener = listener;
        this.answer = ("HTTP/1.1 " + status + "\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}")
                .getBytes(StandardCharsets.US_ASCII);
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Returns all lines so far, and the errors of the connections. */
    public String received() {
        return String.join("\n", lines);
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                Thread.ofVirtual().start(() -> serve(socket));
            }
        } catch (IOException closed) {
            lines.add(closed.toString());
        }
    }

    private void serve(Socket socket) {
        try (socket;
                BufferedReader in = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                lines.add(line);
                if (line.isEmpty()) {
                    socket.getOutputStream().write(answer);
                }
            }
        } catch (IOException reset) {
            lines.add(reset.toString());
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
