package synod.bench.load;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.ReplyEncoder;

/**
 * Server that does the minimum for a durable write. One thread reads the requests of all connections, appends them to a
 * preallocated file, calls fsync once and replies. The server stores no znodes, so it shows what the machine allows at each number
 * of outstanding requests.
 */
public final class BareServer implements AutoCloseable {
    private static final int FILE_BYTES = 64 << 20;
    private static final int LONGEST_FRAME = 1 << 20;
    private static final int RECORD_BYTES = 16 * LONGEST_FRAME;
    private static final byte[] ZEROS = new byte[1024];
    private static final long STOP_SECONDS = 5;

    private final Process process;
    private final Path folder;
    private final InetSocketAddress address;

    private BareServer(Process process, Path folder, InetSocketAddress address) {
        this.process = process;
        this.folder = folder;
        this.address = address;
    }

    /**
     * Starts the server in a separate process.
     *
     * @param main main class, which calls {@link #serve} for the arguments {@code bare} and the path of the file
     * @param parent parent of the folder for the file; the measured fsyncs go to its file system
     */
    public static BareServer start(String main, Path parent, List<String> javaOptions) throws IOException {
        Files.createDirectories(parent);
        Path folder = Files.createTempDirectory(parent, "bare-");
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(javaOptions);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path", ""),
                main,
                "bare",
                folder.resolve("log").toString()));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String port = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            if (port == null) {
                throw new IOException("the bare server ended before it reported its port");
            }
            return new BareServer(
                    process,
                    folder,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(port.strip())));
        } catch (IOException | RuntimeException e) {
            process.destroyForcibly();
            delete(folder);
            throw e;
        }
    }

    /** Returns the client address. */
    public InetSocketAddress address() {
        return address;
    }

    public long pid() {
        return process.pid();
    }

    @Override
    public void close() throws IOException {
        // The server ends at the end of its input.
        process.getOutputStream().close();
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        process.onExit().join();
        delete(folder);
    }

    private static void delete(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve("log"));
        Files.deleteIfExists(folder);
    }

    /**
     * Runs the server in this process until {@code in} ends. Prints its port to {@code out}.
     *
     * @param file new file for the requests
     */
    public static void serve(Path file, InputStream in, PrintStream out) throws IOException {
        try (FileChannel log = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                ServerSocketChannel listener = ServerSocketChannel.open()) {
            fill(log);
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Thread acceptor = new Thread(() -> accept(listener, log), "bare");
            acceptor.setDaemon(true);
            acceptor.start();
            out.println(((InetSocketAddress) listener.getLocalAddress()).getPort());
            out.flush();
            while (in.read() >= 0) {
                // Wait for the end of the input.
            }
        }
    }

    private static void fill(FileChannel log) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(1 << 20);
        for (long position = 0; position < FILE_BYTES; position += zeros.capacity()) {
            zeros.clear();
            while (zeros.hasRemaining()) {
                log.write(zeros, position + zeros.position());
            }
        }
        log.force(true);
    }

    private static void accept(ServerSocketChannel listener, FileChannel log) {
        ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
        List<ClientHandler> waiting = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            for (long position = 0; ; ) {
                selector.select();
                for (SelectionKey key : selector.selectedKeys()) {
                    if (!(key.attachment() instanceof ClientHandler client)) {
                        SocketChannel socket = listener.accept().setOption(StandardSocketOptions.TCP_NODELAY, true);
                        socket.configureBlocking(false)
                                .register(selector, SelectionKey.OP_READ, new ClientHandler(socket));
                    } else if (record.remaining() >= LONGEST_FRAME && client.read(record)) {
                        waiting.add(client);
                    }
                }
                selector.selectedKeys().clear();
                if (record.flip().hasRemaining()) {
                    position = position + record.remaining() > FILE_BYTES ? 0 : position;
                    while (record.hasRemaining()) {
                        position += log.write(record, position);
                    }
                    log.force(false);
                }
                record.clear();
                for (ClientHandler client : waiting) {
                    client.flush();
                }
                waiting.clear();
            }
        } catch (IOException e) {
            if (listener.isOpen()) {
                System.err.println("the bare server failed: " + e);
            }
        }
    }

    /** Connection of one client. Every request succeeds. */
    private static final class ClientHandler {
        private final SocketChannel client;
        private final ByteBuffer in = ByteBuffer.allocateDirect(LONGEST_FRAME);
        private final ByteBuffer out = ByteBuffer.allocateDirect(LONGEST_FRAME);
        private boolean hasSession;

        ClientHandler(SocketChannel client) {
            this.client = client;
        }

        /** Adds the writes that have arrived to a record, and prepares the replies. Returns false if the client is gone. */
        boolean read(ByteBuffer record) throws IOException {
            if (client.read(in) < 0) {
                client.close();
                return false;
            }
            in.flip();
            while (in.remaining() >= 4 && in.remaining() - 4 >= in.getInt(in.position())) {
                int length = 4 + in.getInt(in.position());
                if (!hasSession) {
                    greet();
                } else if (answer(in.position())) {
                    record.put(record.position(), in, in.position(), length).position(record.position() + length);
                }
                in.position(in.position() + length);
            }
            in.compact();
            return true;
        }

        private void greet() {
            hasSession = true;
            out.putInt(ReplyLength.CONNECT).putInt(0).putInt(30_000).putLong(1);
            out.putInt(ReplyEncoder.PASSWORD_LENGTH)
                    .put(new byte[ReplyEncoder.PASSWORD_LENGTH])
                    .put((byte) 0);
        }

        /** Prepares the reply to the request at an index. Returns true for a write. */
        private boolean answer(int at) {
            int operation = in.getInt(at + 8);
            boolean isWrite = operation == OpCode.SET_DATA || operation == OpCode.CREATE;
            int length = isWrite ? ReplyLength.of(operation, in.getInt(at + 12), 0) : ReplyLength.HEADER;
            out.putInt(length).putInt(in.getInt(at + 4)).putLong(1).putInt(0);
            out.put(ZEROS, 0, length - ReplyLength.HEADER);
            return isWrite;
        }

        void flush() throws IOException {
            out.flip();
            while (out.hasRemaining()) {
                client.write(out);
            }
            out.clear();
        }
    }
}
