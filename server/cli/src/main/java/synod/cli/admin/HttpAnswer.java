package synod.cli.admin;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;
import synod.client.Servers;
import synod.client.Transport;

/**
 * The answer to one request of HTTP/1.1, on a connection of its own. The stream has the body, and fails if that is cut short. An interrupt
 * closes the connection.
 *
 * <p>{@code java.net.http} refuses host names with an underscore, and has no timeout for a body. {@code HttpURLConnection} repeats
 * requests by itself, and cannot be interrupted.
 */
final class HttpAnswer extends InputStream {
    private static final int MAX_LINE_BYTES = 16 << 10;
    private static final int MAX_HEADERS = 200;
    private static final String NOT_HTTP = "the answer is not HTTP";

    /** The length of a body that ends with the connection. */
    private static final long UNTIL_CLOSED = -1;

    /**
     * The timeouts of a request.
     *
     * @param connection for the connection, and each step of its handshake
     * @param start for the start of the answer
     * @param piece for each further piece
     */
    record Waits(Duration connection, Duration start, Duration piece) {}

    /** @param target the path and the query, which are already encoded */
    record Request(String method, String target, Map<String, String> headers, String content, Waits waits) {}

    private final Socket plain;
    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private InputStream in = InputStream.nullInputStream();
    private int waitMillis;
    private int status;

    /** The unread bytes of the body or its present chunk. */
    private long left;

    private boolean hasMoreChunks;

    private HttpAnswer(Socket plain) {
        this.plain = plain;
    }

    /**
     * Sends a request, and reads the headers of its answer.
     *
     * @throws IOException with a message for the user
     */
    static HttpAnswer to(Request request, Servers.Address server, Transport transport) throws IOException {
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException("cannot resolve the host name " + server.host());
        }
        // The socket of a channel uses no proxy, which would get the credentials.
        HttpAnswer answer = new HttpAnswer(SocketChannel.open().socket());
        try {
            answer.waitFor(request.waits.connection);
            answer.plain.connect(address, answer.waitMillis);
            answer.plain.setTcpNoDelay(true);
            Socket socket = transport.wrap(answer.plain, server);
            socket.getOutputStream().write(encoded(request, server));
            answer.in = new BufferedInputStream(socket.getInputStream());
            answer.readHead(request.waits);
            return answer;
        } catch (IOException e) {
            answer.close();
            throw e instanceof SocketTimeoutException ? answer.timeout() : e;
        }
    }

    private static byte[] encoded(Request request, Servers.Address server) {
        StringBuilder text = new StringBuilder(request.method + " " + request.target + " HTTP/1.1\r\n");
        text.append("Host: " + server + "\r\nConnection: close\r\n");
        request.headers.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
        if (!request.method.equals("GET")) {
            text.append("Content-Length: " + request.content.getBytes(StandardCharsets.UTF_8).length + "\r\n");
        }
        return (text + "\r\n" + request.content).getBytes(StandardCharsets.UTF_8);
    }

    private void waitFor(Duration wait) throws IOException {
        waitMillis = Math.clamp(wait.toMillis(), 1, Integer.MAX_VALUE);
        plain.setSoTimeout(waitMillis);
    }

    private SocketTimeoutException timeout() {
        return new SocketTimeoutException("timed out after " + HumanText.duration(waitMillis));
    }

    private void readHead(Waits waits) throws IOException {
        waitFor(waits.start);
        String[] words = line().split(" ", 3);
        if (words.length < 2 || !words[0].startsWith("HTTP/1.")) {
            throw new ProtocolException(NOT_HTTP);
        }
        status = (int) number(words[1], 10);
        waitFor(waits.piece);
        int count = 0;
        for (String line = line(); !line.isEmpty(); line = line()) {
            int colon = line.indexOf(':');
            if (colon < 0 || ++count > MAX_HEADERS) {
                throw new ProtocolException(NOT_HTTP);
            }
            headers.put(line.substring(0, colon), line.substring(colon + 1).strip());
        }
        String length = header("Content-Length");
        hasMoreChunks = "chunked".equalsIgnoreCase(header("Transfer-Encoding"));
        if (hasMoreChunks) {
            beginChunk();
        } else {
            left = length == null ? UNTIL_CLOSED : number(length, 10);
        }
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw cutShort();
            }
            if (line.length() == MAX_LINE_BYTES) {
                throw new ProtocolException(NOT_HTTP);
            }
            line.append((char) next);
        }
        return line.toString().stripTrailing();
    }

    private EOFException cutShort() {
        return new EOFException("the connection was closed " + (status == 0 ? "before" : "during") + " the answer");
    }

    private static long number(String digits, int radix) throws ProtocolException {
        try {
            long number = Long.parseLong(digits, radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // It fails like a negative number.
        }
        throw new ProtocolException(NOT_HTTP);
    }

    private void beginChunk() throws IOException {
        left = number(line().split(";", 2)[0].strip(), 16);
        hasMoreChunks = left > 0;
    }

    int status() {
        return status;
    }

    @Nullable
    String header(String name) {
        return headers.get(name);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        try {
            if (left == 0 && hasMoreChunks) {
                if (!line().isEmpty()) {
                    throw new ProtocolException(NOT_HTTP);
                }
                beginChunk();
            }
            if (left == UNTIL_CLOSED) {
                return in.read(target, offset, length);
            }
            if (left == 0) {
                return length == 0 ? 0 : -1;
            }
            int count = in.read(target, offset, (int) Math.min(length, left));
            if (count < 0) {
                throw cutShort();
            }
            left -= count;
            return count;
        } catch (SocketTimeoutException e) {
            throw timeout();
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public void close() throws IOException {
        plain.close();
    }
}
