package synod.server;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Datagram socket at which systemd receives the state of a service; see sd_notify(3). Java itself has no such sockets. */
final class NotifySocket {
    private static final int MAX_BYTES = 2_048;

    private final String name;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(MAX_BYTES);

    /** @param name a path, or {@code @} and a name in the abstract namespace */
    NotifySocket(String name) {
        this.name = name;
    }

    /** Sends assignments such as {@code READY=1}, one in each line. A text that is too long loses its end. */
    synchronized void send(String message) throws IOException {
        if (!Epoll.isAvailable()) {
            sendWithCommand(message);
            return;
        }
        byte[] bytes = message.getBytes(StandardCharsets.US_ASCII);
        buffer.clear().put(bytes, 0, Math.min(bytes.length, MAX_BYTES));
        // Use a new socket for each message, because systemd can replace its own during an upgrade.
        Socket socket = Socket.newSocketDomainDgram();
        try {
            socket.connect(new DomainSocketAddress(name.startsWith("@") ? "\0" + name.substring(1) : name));
            if (socket.send(buffer, 0, buffer.position()) == 0) {
                throw new IOException("the socket is full");
            }
        } finally {
            socket.close();
        }
    }

    /** Uses the command of systemd, on processors for which Netty has no native library. */
    private void sendWithCommand(String message) throws IOException {
        List<String> words = new ArrayList<>(List.of("systemd-notify"));
        words.addAll(message.lines().toList());
        ProcessBuilder command = new ProcessBuilder(words).inheritIO();
        command.environment().put("NOTIFY_SOCKET", name);
        int code = command.start().onExit().join().exitValue();
        if (code != 0) {
            throw new IOException("systemd-notify ended with code " + code);
        }
    }
}
