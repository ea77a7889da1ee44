package synod.embedded;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A port in front of a server. It stays open while the server is down, so that no other socket can take it; it then closes each
 * connection at once. A connection has one thread for each direction.
 */
final class Relay implements AutoCloseable {
    static final String HOST = "127.0.0.1";

    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final int BACKLOG = 1024;
    private static final int DOWN = -1;

    /** Copies the bytes of one connection. Each method returns at the end of its stream, or to end the connection. */
    interface Traffic {
        void toServer(InputStream in, OutputStream out) throws IOException;

        void fromServer(InputStream in, OutputStream out) throws IOException;
    }

    private final ServerSocket listener;
    private final Supplier<Traffic> traffic;
    private final Set<Socket> sockets = new HashSet<>();
    private final List<Thread> threads = new ArrayList<>();
    private int target = DOWN;

    /** @param port 0 for a free one */
    Relay(int port, Supplier<Traffic> traffic) throws IOException {
        this.listener = new ServerSocket(port, BACKLOG, InetAddress.getAllByName(HOST)[0]);
        this.traffic = traffic;
        start(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Passes new connections to this port. */
    synchronized void open(int serverPort) {
        target = serverPort;
    }

    /** Closes all connections, and new ones until {@link #open}. It does not wait, so the threads of a server may call it. */
    synchronized void cut() {
        target = DOWN;
        sockets.forEach(Relay::discard);
        sockets.clear();
    }

    private synchronized void start(Runnable work) {
        threads.removeIf(thread -> !thread.isAlive());
        Thread thread = new Thread(work, "synod-relay-" + port());
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
    }

    private void accept() {
        try {
            while (true) {
                admit(listener.accept());
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                log.error("the embedded server at port {} accepts no more connections", port(), e);
                discard(listener);
            }
        }
    }

    private synchronized void admit(Socket caller) {
        if (target == DOWN) {
            discard(caller);
            return;
        }
        // The application may have set a proxy for all sockets.
        Socket server = new Socket(Proxy.NO_PROXY);
        sockets.add(caller);
        sockets.add(server);
        InetSocketAddress address = new InetSocketAddress(listener.getInetAddress(), target);
        start(() -> toServer(caller, server, address));
    }

    private void toServer(Socket caller, Socket server, InetSocketAddress address) {
        try {
            server.connect(address);
            server.setTcpNoDelay(true);
            caller.setTcpNoDelay(true);
            Traffic connection = traffic.get();
            start(() -> fromServer(caller, server, connection));
            connection.toServer(new BufferedInputStream(caller.getInputStream()), server.getOutputStream());
            // The caller of a four-letter command may still wait for the answer.
            server.shutdownOutput();
        } catch (IOException e) {
            log.trace("a connection to port {} has ended", port(), e);
            end(caller, server);
        }
    }

    private void fromServer(Socket caller, Socket server, Traffic connection) {
        try {
            connection.fromServer(new BufferedInputStream(server.getInputStream()), caller.getOutputStream());
        } catch (IOException e) {
            log.trace("a connection to port {} has ended", port(), e);
        } finally {
            end(caller, server);
        }
    }

    private synchronized void end(Socket caller, Socket server) {
        for (Socket socket : List.of(caller, server)) {
            sockets.remove(socket);
            discard(socket);
        }
    }

    private static void discard(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            log.debug("cannot close {}", socket, e);
        }
    }

    /** Closes the port and all connections, and waits for the end of the threads. */
    @Override
    public void close() {
        discard(listener);
        cut();
        boolean isInterrupted = false;
        for (List<Thread> left = running(); !left.isEmpty(); left = running()) {
            try {
                left.get(0).join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized List<Thread> running() {
        return threads.stream().filter(Thread::isAlive).toList();
    }
}
