package synod.testkit;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.TreeMap;

/** An HTTP client for one port, with the headers of its requests. Instances are immutable. */
public final class Http {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final String address;
    private final Map<String, String> headers;

    private Http(String address, Map<String, String> headers) {
        this.address = address;
        this.headers = headers;
    }

    /** Returns a client for a port on the loopback address. */
    public static Http at(int port) {
        return at("127.0.0.1:" + port);
    }

    /** Returns a client for {@code HOST:PORT}. */
    public static Http at(String address) {
        return new Http(address, Map.of());
    }

    /** Returns a client that also sends this header. It replaces a header of the same name. */
    public Http with(String name, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(name, value);
        return new Http(address, all);
    }

    /** Returns a client that sends this value in the header {@code Authorization}. */
    public Http as(String login) {
        return with("Authorization", login);
    }

    /** Sends GET. The path may have a query. */
    public HttpResponse<String> get(String path) throws IOException {
        return send("GET", path);
    }

    /** Sends a request without a body. */
    public HttpResponse<String> send(String method, String path) throws IOException {
        return send(method, path, BodyPublishers.noBody(), BodyHandlers.ofString());
    }

    /** Sends a request. Fails if the head of the answer takes longer than {@link Cluster#MAX_WAIT}. */
    public <T> HttpResponse<T> send(String method, String path, BodyPublisher body, BodyHandler<T> answer)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .method(method, body)
                .timeout(Cluster.MAX_WAIT);
        headers.forEach(request::header);
        try {
            return CLIENT.send(request.build(), answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw (IOException) new InterruptedIOException(method + " " + path).initCause(e);
        }
    }
}
