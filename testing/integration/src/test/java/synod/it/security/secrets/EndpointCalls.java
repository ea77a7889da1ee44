package synod.it.security.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.testkit.Cluster;

/** Calls each operation that a server describes in its OpenAPI document, with each of its declared arguments. */
final class EndpointCalls {
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    /** A stream has no end, so it is read until it has been silent for this long. */
    private static final int SILENCE_MILLIS = 100;

    /** The roles of the operations that change nothing, if their method is GET. */
    private static final List<String> READING_ROLES = List.of("none", "viewer", "login");

    private record Operation(String method, String path, String role, Map<String, String> examples) {}

    private final InetSocketAddress server;
    private final List<Operation> operations = new ArrayList<>();
    private int requests;

    EndpointCalls(InetSocketAddress server, String authorization) throws IOException {
        this.server = server;
        String answer = new String(ask("GET /api/v1/openapi.json", authorization), UTF_8);
        JsonNode paths = new ObjectMapper()
                .readTree(answer.substring(answer.indexOf('{')))
                .get("paths");
        paths.properties()
                .forEach(path -> path.getValue().properties().forEach(method -> {
                    Map<String, String> examples = new TreeMap<>();
                    method.getValue()
                            .get("parameters")
                            .forEach(each -> examples.put(
                                    each.get("name").asText(),
                                    each.get("example").asText()));
                    String role = method.getValue().get("x-role").asText();
                    operations.add(
                            new Operation(method.getKey().toUpperCase(Locale.ROOT), path.getKey(), role, examples));
                }));
        assertThat(operations).hasSizeGreaterThan(50);
    }

    /**
     * Calls all operations as one caller.
     *
     * @param mayDestroy true for a caller that ACLs do not stop. Its writes get no arguments, so that the secrets stay
     * @param subjects what to append to a path that is a prefix
     * @param queries further arguments, for each operation that declares the first name in them
     * @param answers receives each request, and its answer
     */
    void callAll(
            @Nullable String authorization,
            boolean mayDestroy,
            List<String> subjects,
            List<String> queries,
            BiConsumer<String, byte[]> answers) {
        for (Operation operation : operations) {
            String route = operation.method + " " + operation.path;
            // Without this argument, mirror_fence would stop all writes. Other routes ignore it.
            byte[] plain = ask(route + "?end=true", authorization);
            answers.accept(route, plain);
            boolean isApi = !operation.path.startsWith("/commands/");
            boolean reads = operation.method.equals("GET")
                    && (isApi || READING_ROLES.contains(operation.role) || operation.path.endsWith("/mirror_log"));
            boolean writesZnodes = operation.path.matches("/api/v1/(tree|restore)/");
            if (status(plain) == 401 || !(reads || (writesZnodes && !mayDestroy))) {
                continue;
            }
            for (String subject : operation.path.endsWith("/") ? subjects : List.of("")) {
                // The root is open, so a recursive write there would succeed.
                if (reads || !subject.isEmpty()) {
                    for (String query : queries(operation, queries)) {
                        String request = route + subject + "?" + query;
                        answers.accept(request, ask(request, authorization));
                    }
                }
            }
        }
    }

    private static List<String> queries(Operation operation, List<String> further) {
        List<String> queries = new ArrayList<>(List.of(""));
        operation.examples.forEach((name, value) -> queries.add(name + "=" + value));
        further.stream()
                .filter(query -> operation.examples.containsKey(query.substring(0, query.indexOf('='))))
                .forEach(queries::add);
        return queries;
    }

    static int status(byte[] answer) {
        return Integer.parseInt(new String(answer, "HTTP/1.1 ".length(), 3, UTF_8));
    }

    /** Returns the head and the body of an answer. A refusal for being busy would hide the real one. */
    byte[] ask(String request, @Nullable String authorization) {
        return await(request)
                .pollInSameThread()
                .until(() -> askOnce(request, authorization), answer -> status(answer) != 429);
    }

    private byte[] askOnce(String request, @Nullable String authorization) throws IOException {
        // The server delays an address with many wrong logins.
        InetAddress from = InetAddress.getByName("127.0.1." + (1 + requests++ % 250));
        try (Socket socket = new Socket(server.getAddress(), server.getPort(), from, 0)) {
            socket.setSoTimeout((int) Cluster.MAX_WAIT.toMillis());
            String login = authorization == null ? "" : "Authorization: " + authorization + "\r\n";
            String host = server.getAddress().getHostAddress();
            socket.getOutputStream()
                    .write((request + " HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + host + "\r\n" + login
                                    + "\r\n")
                            .getBytes(UTF_8));
            InputStream in = new BufferedInputStream(socket.getInputStream());
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            while (!answer.toString(UTF_8).endsWith("\r\n\r\n")) {
                int next = in.read();
                assertThat(next).as("the answer to %s", request).isNotNegative();
                answer.write(next);
            }
            Matcher length = LENGTH.matcher(answer.toString(UTF_8));
            if (length.find()) {
                answer.write(in.readNBytes(Integer.parseInt(length.group(1))));
                return answer.toByteArray();
            }
            // Each stream begins with something, and a download has no pauses after that.
            answer.write(in.read());
            socket.setSoTimeout(SILENCE_MILLIS);
            try {
                in.transferTo(answer);
            } catch (SocketTimeoutException silence) {
                return answer.toByteArray();
            }
            return answer.toByteArray();
        }
    }
}
