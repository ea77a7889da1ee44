package synod.cli.admin;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.HttpAnswer.Request;
import synod.cli.output.HumanText;
import synod.client.Servers;
import synod.client.Transport;
import synod.feature.backup.BackupName;
import synod.feature.backup.BackupWriter;
import synod.kernel.Bytes;
import synod.kernel.JsonPart;
import synod.server.files.TransferException;
import synod.server.http.AdminAnswer;
import synod.server.json.JsonReader;
import synod.server.security.Tls;
import synod.server.state.HealthPages;

/**
 * Client for the HTTP commands of one server. Before its first request to a server, it checks the {@link ServerRelease}. Health checks,
 * metrics and backups work with every release, because an operator needs them before an upgrade.
 */
public final class AdminClient {
    static final String DEFAULT_ADDRESS = "127.0.0.1:8080";

    static final int DEFAULT_TIMEOUT_MILLIS = 5_000;

    /** A pause of the server's Java or disk must not end a long backup. */
    static final int DEFAULT_PIECE_MILLIS = 60_000;

    /** The next step after a timeout. */
    public static final String AFTER_TIMEOUT =
            "The server may be busy, frozen or cut off. To wait longer, use --reply-timeout";

    /** The server writes a new snapshot before it answers. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(30);

    /** The checks of {@code /doctor} wait for silent peers. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(60);

    private static final String WITHOUT_QUORUM = "Ask another server, or add --stale to save what this one has";
    private static final String API = "/api/v1/";
    private static final String COMMANDS = "/commands/";
    private static final Pattern UNSAFE = Pattern.compile("[^!-~]+");
    private static final int PIECE_BYTES = 1 << 20;

    /** The statuses of a server or a relay that cannot answer now, but may answer the next request. */
    private static final Set<Integer> TRANSIENT = Set.of(429, 502, 503, 504);

    /**
     * The settings that all clients of a command share.
     *
     * @param secure the transport for {@code https://}
     * @param replyTimeout the wait for an ordinary reply, and the shortest wait for a slow one
     * @param pieceTimeout the longest silence within an answer, even a slow one
     */
    record Network(Transport secure, Duration replyTimeout, Duration pieceTimeout) {}

    private record Response(int status, boolean isJson, String body) {}

    private final Network network;
    private final String scheme;
    private final String address;
    private final @Nullable String authorization;
    private final Duration replyTimeout;

    /** The releases that are known, by the name of their server in a message. */
    private final Map<String, ServerRelease> releases = new ConcurrentHashMap<>();

    /** The header {@code Synod-Login}, or null. */
    private @Nullable String secondLogin;

    /** True if nobody has named the port, so that it gets no login. */
    private boolean isGuessed;

    /** The last answer. */
    private String body = "";

    /**
     * @param scheme the start of the URL, unless the address has its own
     * @param address host and port of the server's HTTP port
     * @param authorization the header {@code Authorization}, or null
     */
    AdminClient(Network network, String scheme, String address, @Nullable String authorization) {
        this.network = network;
        this.replyTimeout = network.replyTimeout();
        this.scheme = address.contains("://") ? "" : scheme;
        this.address = address;
        this.authorization = authorization;
    }

    /**
     * Returns a client with other logins.
     *
     * @param token replaces the header {@code Authorization}; null to keep it
     * @param digest a login for the access lists; without a token, that of the super user
     */
    AdminClient as(@Nullable String token, @Nullable String digest) {
        if (isGuessed) {
            return this;
        }
        String first = token == null ? authorization : token;
        boolean hasToken = first != null && first.regionMatches(true, 0, "bearer ", 0, "bearer ".length());
        AdminClient other = new AdminClient(network, scheme, address, hasToken || digest == null ? first : digest);
        other.secondLogin = hasToken ? digest : null;
        return other;
    }

    /** Returns a client that never sends a login, because any program may have its port. */
    AdminClient atGuessedPort() {
        AdminClient other = withoutLogin();
        other.isGuessed = true;
        return other;
    }

    /** Returns a client without a login for an address that has TLS only with {@code https://}. */
    public AdminClient atOtherEnsemble(String other) {
        return new AdminClient(network, "http://", other, null);
    }

    AdminClient withoutLogin() {
        return new AdminClient(network, scheme, address, null);
    }

    /**
     * Sends a request without a body to a route below {@code /api/v1} that can take minutes.
     *
     * @return the fields, also those of a refusal that has a {@code code}
     * @throws AdminException if the server does not answer, or refuses the login
     */
    public JsonPart slowApi(String method, String route, String znode, Map<String, String> arguments)
            throws InterruptedException {
        String member = arguments.get("member");
        if (member != null && method.equals("GET")) {
            requireAwake(member);
        }
        Request request =
                request(method, API + route + encoded(znode) + query(arguments), "", atLeast(SNAPSHOT_TIMEOUT));
        if (secondLogin != null) {
            request.headers().put("Synod-Login", secondLogin);
        }
        return fieldsOrRefusal(send(request), route);
    }

    private JsonPart fieldsOrRefusal(Response response, String route) {
        JsonPart answer = parsed(response);
        return answer.has("code") ? answer : new JsonPart(fields(response, route));
    }

    /** Returns an empty part for an answer of another type. */
    private static JsonPart parsed(Response response) {
        return new JsonPart(response.isJson() ? JsonReader.parse(response.body()) : null);
    }

    /** Returns the wait for a request that is known to take this long. */
    public Duration atLeast(Duration wait) {
        return wait.compareTo(replyTimeout) < 0 ? replyTimeout : wait;
    }

    /** Returns the wait for an ordinary reply. */
    public Duration replyTimeout() {
        return replyTimeout;
    }

    /** A frozen member accepts connections, so a slow request would wait for minutes. Any answer will do, even a refusal. */
    private void requireAwake(String member) throws InterruptedException {
        try {
            getUnchecked("/api/v1/settings?member=" + member, replyTimeout);
        } catch (AdminException e) {
            throw new AdminException(
                    e.exitCode(),
                    "no answer from server " + member + " through " + address
                            + (e.isTimeout() ? " (timed out). " + AFTER_TIMEOUT : ""),
                    e);
        }
    }

    /**
     * Runs a command and returns the fields of its answer.
     *
     * @throws AdminException if the server does not answer, or refuses the command
     */
    public JsonPart run(String command) throws InterruptedException {
        return run(command, Map.of());
    }

    /** Runs a command with arguments, see {@link #run(String)}. */
    public JsonPart run(String command, Map<String, String> arguments) throws InterruptedException {
        return run(command, arguments, replyTimeout);
    }

    /** Runs a command that may take longer, see {@link #run(String)}. */
    public JsonPart run(String command, Map<String, String> arguments, Duration timeout) throws InterruptedException {
        Response response = get(COMMANDS + command + query(arguments), timeout);
        body = response.body();
        return new JsonPart(fields(response, command));
    }

    /** Returns the fields of a route below {@code /api/v1}. Several threads may call it. Fails as {@link #run(String)} does. */
    public JsonPart api(String route, Map<String, String> arguments) throws InterruptedException {
        return new JsonPart(fields(get(API + route + query(arguments), replyTimeout), route));
    }

    /** Returns {@code /api/v1/now}, and warns if the server's data may be stale: unlike the client port, this one answers without a quorum. */
    public JsonPart stateForReading(Consumer<String> warnings) throws InterruptedException {
        JsonPart now = api("now", Map.of("series", "false"));
        if (now.has("problem")) {
            warnings.accept("the result may be stale, because " + address + " is not ready: "
                    + HumanText.inline(now.at("problem").shown("text")));
        }
        return now;
    }

    /** Returns the fields of a znode. Fails as {@link #run(String)} does. */
    public JsonPart znode(String path) throws InterruptedException {
        return api("tree" + encoded(path), Map.of());
    }

    /** Sends a body to a route below {@code /api/v1}, and returns the fields as {@link #slowApi} does. */
    JsonPart post(String route, Map<String, String> arguments, String content) throws InterruptedException {
        return fieldsOrRefusal(
                send(request("POST", API + route + query(arguments), content, atLeast(PAGE_TIMEOUT))), route);
    }

    private static String encoded(String znode) {
        return URLEncoder.encode(znode, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }

    private static String query(Map<String, String> arguments) {
        StringBuilder query = new StringBuilder();
        arguments.forEach((name, value) -> query.append(query.indexOf("?") < 0 ? '?' : '&')
                .append(name)
                .append('=')
                .append(URLEncoder.encode(value, StandardCharsets.UTF_8)));
        return query.toString();
    }

    /** Returns the fields of a JSON page outside the commands. Fails as {@link #run(String)} does. */
    public Map<String, @Nullable Object> page(String path) throws InterruptedException {
        return fields(get(path, atLeast(PAGE_TIMEOUT)), path);
    }

    /** Returns the failure of {@code /health/ready}, or null. Unlike {@link #page}, it gives up on a frozen server within seconds. */
    public HealthPages.@Nullable Problem readiness() throws InterruptedException {
        Response response = getUnchecked("/health/ready", replyTimeout);
        if (response.status() != 503 || !response.body().startsWith("{\"status\"")) {
            fields(response, "/health/ready");
            return null;
        }
        JsonPart failure = new JsonPart(JsonReader.parse(response.body()));
        return new HealthPages.Problem(
                failure.shown("reason"),
                failure.shown("text"),
                failure.at("state").text(),
                failure.at("remedy").text());
    }

    /** Returns the page {@code /metrics}. Fails as {@link #run(String)} does. */
    public String metrics() throws InterruptedException {
        Response response = getUnchecked("/metrics", replyTimeout);
        if (response.status() != 200) {
            String reason = response.status() == 401 ? reason(401) : "status " + response.status();
            throw new AdminException(AdminException.FAILED, "no metrics from " + address + ": " + reason);
        }
        return response.body();
    }

    private Request request(String method, String target, String content, Duration timeout) {
        Map<String, String> headers = new LinkedHashMap<>();
        if (authorization != null) {
            headers.put("Authorization", authorization);
        }
        // A word of the user or of a server must not end the first line of the request.
        String word = UNSAFE.matcher(target).replaceAll(unsafe -> encoded(unsafe.group()));
        Duration piece = timeout.compareTo(network.pieceTimeout()) < 0 ? timeout : network.pieceTimeout();
        return new Request(method, word, headers, content, new HttpAnswer.Waits(replyTimeout, timeout, piece));
    }

    private Response get(String target, Duration timeout) throws InterruptedException {
        return send(request("GET", target, "", timeout));
    }

    private Response getUnchecked(String target, Duration timeout) throws InterruptedException {
        return sendUnchecked(request("GET", target, "", timeout));
    }

    /**
     * Sends a request if the server that will execute it is new enough. Both questions for the release work without a quorum, and need
     * no higher role than the request. So if the server refuses the credentials, the request gets its own refusal.
     */
    private Response send(Request request) throws InterruptedException {
        Map<String, List<String>> parameters = new QueryStringDecoder(request.target()).parameters();
        String member =
                parameters.containsKey("member") ? parameters.get("member").getFirst() : null;
        String server = member == null ? "the server at " + address : "server " + member;
        ServerRelease release = releases.get(server);
        if (release == null) {
            boolean isApi = member != null || request.target().startsWith(API);
            Response answer = getUnchecked(
                    isApi
                            ? "/api/v1/now?series=false" + (member == null ? "" : "&member=" + encoded(member))
                            : "/commands/monitor",
                    request.waits().start());
            if (TRANSIENT.contains(answer.status())) {
                return answer;
            }
            release = isApi
                    ? ServerRelease.of(parsed(answer).at("server", "release").text())
                    : ServerRelease.in(answer.body());
            if (release.number() != null) {
                releases.put(server, release);
            }
        }
        release.require(server, parameters.keySet());
        return sendUnchecked(request);
    }

    private Response sendUnchecked(Request request) throws InterruptedException {
        try (HttpAnswer answer = open(request)) {
            String type = answer.header("Content-Type");
            return new Response(
                    answer.status(),
                    type != null && type.startsWith("application/json"),
                    new String(answer.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw failure("no answer", e);
        }
    }

    private boolean isSecure() {
        return (scheme + address).startsWith("https://");
    }

    private HttpAnswer open(Request request) throws IOException {
        return HttpAnswer.to(request, server(), isSecure() ? network.secure() : Transport.PLAIN);
    }

    private AdminException failure(String what, IOException cause) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        String advice;
        if (cause instanceof SocketTimeoutException) {
            advice = reason + "). " + AFTER_TIMEOUT;
        } else if (cause instanceof UnknownHostException) {
            advice = reason + "). Correct the name, or give another one with --admin HOST:PORT";
        } else if (Tls.isTlsFailure(cause)) {
            advice = Tls.reason(cause)
                    + "). Check that the port uses TLS, that --tls-trust has the issuer of its certificate,"
                    + " and that the certificate names this host. With admin.needClientAuth, add --tls-key";
        } else if (cause instanceof ConnectException) {
            advice = reason + "). If the server runs, name its admin.serverPort with --admin HOST:PORT";
        } else {
            advice = reason + "). Check that this is the admin.serverPort of a running server. "
                    + (isSecure()
                            ? "With admin.needClientAuth, add --tls-key"
                            : "If it uses TLS, add --tls-trust FILE");
        }
        return new AdminException(
                AdminException.NOT_CONNECTED, what + " from the admin port " + address + " (" + advice, cause);
    }

    /**
     * Saves a backup.
     *
     * @param target the file, or a folder for a new file
     * @return the file
     */
    public Path download(Path target, boolean mayBeStale) throws InterruptedException, TransferException {
        String command = COMMANDS + (mayBeStale ? "snapshot?stale=true" : "snapshot");
        try (HttpAnswer answer = open(request("GET", command, "", atLeast(SNAPSHOT_TIMEOUT)))) {
            if (answer.status() != 200) {
                throw new AdminException(AdminException.FAILED, "the server refused: " + reason(answer.status()));
            }
            String size = answer.header("snapshot_size");
            if (size == null) {
                throw new AdminException(AdminException.FAILED, whyNoBackup(answer, mayBeStale));
            }
            Path file = Files.isDirectory(target) ? target.resolve(name(answer).toString()) : target;
            save(answer, file, Long.parseLong(size));
            return file;
        } catch (IOException e) {
            throw failure("no backup", e);
        }
    }

    /** As in ZooKeeper, the refusal of a server that does not serve has the status 200. So has any page of another program. */
    private String whyNoBackup(InputStream body, boolean mayBeStale) throws IOException {
        if (!new String(body.readNBytes(PIECE_BYTES), StandardCharsets.UTF_8).contains(AdminAnswer.NOT_SERVING)) {
            return "the answer of " + address + " is no backup. Check that this is the admin.serverPort of Synod";
        }
        return "the server refused: it does not serve clients. "
                + (mayBeStale ? "It has not loaded any data, or is too old for --stale" : WITHOUT_QUORUM);
    }

    private static void save(InputStream body, Path file, long length) throws IOException, TransferException {
        try (BackupWriter writer = BackupWriter.open(file)) {
            byte[] piece = new byte[PIECE_BYTES];
            for (int count = body.read(piece); count >= 0; count = body.read(piece)) {
                writer.write(Bytes.wrap(piece, 0, count));
            }
            writer.commit(length);
        }
    }

    private static BackupName name(HttpAnswer answer) {
        String zxid = Objects.requireNonNullElse(answer.header("last_zxid"), "0x0");
        String ensemble = Objects.requireNonNullElse(answer.header("synod_ensemble"), "0");
        return new BackupName(
                Long.parseUnsignedLong(ensemble, 16),
                Long.parseUnsignedLong(zxid.substring(2), 16),
                System.currentTimeMillis());
    }

    private String reason(int status) {
        if (isGuessed && (status == 401 || status == 403)) {
            return "no credentials go to " + address
                    + ", because no server has named it as its admin port. If it is the right one," + " add --admin "
                    + address + ", and name a token with --auth-file";
        }
        return switch (status) {
            case 401 -> "a token is missing or wrong. Create one with synod token, and name it with --auth-file";
            case 403 ->
                "the login does not have the role operator, see synod token --help. The password of the super"
                        + " user must match DigestAuthenticationProvider.superDigest";
            case 429 -> "the last backup was too recent, see admin.rateLimiterIntervalInMS";
            case 503 ->
                "the server has not caught up with a quorum, or admin.snapshot.enabled is false. A server that is cut off"
                        + " accepts only the super user and the tokens of its file: run synod token create on its machine";
            case 504 -> "no quorum has confirmed that it has all acknowledged writes. " + WITHOUT_QUORUM;
            default -> "it cannot take a snapshot now (status " + status + "). See its log, or ask another server";
        };
    }

    /** Runs a command and returns its answer as it was sent. */
    public String json(String command) throws InterruptedException {
        run(command);
        return body.strip();
    }

    private Servers.Address server() {
        String authority = address.replaceFirst("^https?://", "");
        try {
            if (authority.matches("[^\\s/,?#@]+/?")) {
                return Servers.parse(authority, isSecure() ? 443 : 80).all().getFirst();
            }
        } catch (IllegalArgumentException e) {
            // The message below names the option.
        }
        throw new AdminException(AdminException.USAGE, "--admin must be HOST:PORT, not " + address);
    }

    private Map<String, @Nullable Object> fields(Response response, String command) {
        if (response.status() == 404) {
            throw new AdminException(
                    AdminException.FAILED, "the server at " + address + " does not know the command " + command);
        }
        try {
            Map<String, @Nullable Object> fields = JsonReader.parse(response.body());
            Object error = fields.get("error");
            if (response.status() != 200 || error != null) {
                String advice = response.status() == 401 ? "; " + reason(401) : "";
                throw AdminException.refusal(
                        "the server refused: " + error + advice, String.valueOf(fields.get("code")));
            }
            return fields;
        } catch (IllegalArgumentException e) {
            throw new AdminException(AdminException.FAILED, address + " is not the admin port of a Synod server");
        }
    }
}
