package synod.bench.load;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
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
 * Server that does the minimum for a durable write. One thread reads the request, appends it to a preallocated file, calls fsync
 * and replies. The server stores no znodes and serves one connection at a time. Its latency is the lower limit for every system on
 * the same machine.
 */
public final class BareServer implements AutoCloseable {
    private static final int FILE_BYTES = 64 << 20;
    private static final int LONGEST_FRAME = 1 << 20;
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
    public static int serve(Path file, InputStream in, PrintStream out) throws IOException {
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
        return 0;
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
        while (listener.isOpen()) {
            try (SocketChannel client = listener.accept()) {
                client.setOption(StandardSocketOptions.TCP_NODELAY, true);
                new ClientHandler(client, log).run();
            } catch (IOException e) {
                if (listener.isOpen()) {
                    System.err.println("the bare server lost a client: " + e);
                }
            }
        }
    }

    /** Connection of one client. Every request succeeds. */
    private static final class ClientHandler {
        private final SocketChannel client;
        private final FileChannel log;
        /** The bytes between its position and its limit have arrived and are not answered yet. */
        private final ByteBuffer in = ByteBuffer.allocateDirect(LONGEST_FRAME).limit(0);

        private final ByteBuffer out = ByteBuffer.allocateDirect(LONGEST_FRAME);
        private long position;
        private long writes;

        ClientHandler(SocketChannel client, FileChannel log) {
            this.client = client;
            this.log = log;
        }

        void run() throws IOException {
            if (!awaitFrame()) {
                throw new EOFException("a client closed the connection before it sent a request");
            }
            in.position(in.position() + 4 + in.getInt(in.position()));
            greet();
            while (awaitFrame()) {
                answer();
            }
        }

        private void greet() throws IOException {
            out.putInt(ReplyLength.CONNECT).putInt(0).putInt(30_000).putLong(1);
            out.putInt(ReplyEncoder.PASSWORD_LENGTH)
                    .put(new byte[ReplyEncoder.PASSWORD_LENGTH])
                    .put((byte) 0);
            flush();
        }

        /** Answers all complete requests, with one append and one fsync. */
        private void answer() throws IOException {
            int begin = in.position();
            boolean isWrite = false;
            while (isWhole()) {
                int next = in.position() + 4 + in.getInt(in.position());
                int xid = in.getInt(in.position() + 4);
                int operation = in.getInt(in.position() + 8);
                boolean changes = operation == OpCode.SET_DATA || operation == OpCode.CREATE;
                isWrite |= changes;
                int length = operation == OpCode.SET_DATA ? ReplyLength.of(operation, 0, 0) : ReplyLength.HEADER;
                writes += changes ? 1 : 0;
                out.putInt(length).putInt(xid).putLong(writes).putInt(0);
                for (int i = ReplyLength.HEADER; i < length; i++) {
                    out.put((byte) 0);
                }
                in.position(next);
            }
            if (isWrite) {
                ByteBuffer record = in.duplicate().flip().position(begin);
                position = position + record.remaining() > FILE_BYTES ? 0 : position;
                while (record.hasRemaining()) {
                    position += log.write(record, position);
                }
                log.force(false);
            }
            flush();
        }

        private boolean isWhole() {
            return in.remaining() >= 4 && in.remaining() - 4 >= in.getInt(in.position());
        }

        /** Waits for a complete request. Returns false if the client closed the connection. */
        private boolean awaitFrame() throws IOException {
            while (!isWhole()) {
                in.compact();
                int count = client.read(in);
                in.flip();
                if (count < 0) {
                    return false;
                }
            }
            return true;
        }

        private void flush() throws IOException {
            out.flip();
            while (out.hasRemaining()) {
                client.write(out);
            }
            out.clear();
        }
    }
}
