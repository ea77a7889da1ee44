package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.Features;
import synod.server.Server;
import synod.server.data.DataFolder;
import synod.server.gateway.ServerWork.Cost;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** Runs each reading endpoint and four-letter word at two sizes, and compares its growth with that in {@code read-costs.txt}. */
@Tag("full")
@Timeout(600)
final class ReadCostsTest {
    private static final Path TABLE = Path.of("src/test/resources/read-costs.txt");
    private static final Path ROUTES = Path.of("../../testing/integration/promises/routes.txt");
    private static final String PERIODIC = "periodic-tasks";

    private static final int SMALL = 1_000;
    private static final int LARGE = 10 * SMALL;

    /** The growth that counts as none: less than one step and one reference for each added znode or watch. */
    private static final long SPARE_STEPS = (LARGE - SMALL) / 2;

    private static final long SPARE_BYTES = 3L * (LARGE - SMALL);

    /** One turn may enlarge the list that holds a page. */
    private static final long PAGE_LIST_BYTES = 64 << 10;

    // The cost of one more byte in an answer.
    private static final long STEPS_PER_BYTE = 4;
    private static final long BYTES_PER_BYTE = 40;

    private static final int SMALL_RUNS = 2;
    private static final int MAX_LARGE_RUNS = 6;

    /** The state that grows. All of it belongs to one session. */
    enum Shape {
        DEEP,
        WIDE,
        WATCHES,
        CHILD_WATCHES,
        EPHEMERALS;

        Call<?> add(int number) {
            return switch (this) {
                case DEEP -> create(branch(number + 2), false);
                case WIDE, CHILD_WATCHES -> create("/a/n" + number, false);
                case WATCHES -> Call.watch("/a/n" + number, true);
                case EPHEMERALS -> create("/a/n" + number, true);
            };
        }

        /** Returns a path in a binary tree, whose root has the number 1. */
        private static String branch(int number) {
            return number == 1 ? "/a" : branch(number / 2) + "/" + number % 2;
        }
    }

    private enum Growth {
        CONSTANT,
        PROPORTIONAL,
        SLICED,
        WRITES,
        UNMEASURED;

        boolean isMeasured() {
            return this != WRITES && this != UNMEASURED;
        }

        /** The factors allow for the longer paths of a larger tree. */
        boolean allows(Cost small, Cost large) {
            if (this == SLICED) {
                return large.turnSteps() <= 1.5 * small.turnSteps() + SPARE_STEPS
                        && large.turnBytes() <= 1.5 * small.turnBytes() + PAGE_LIST_BYTES;
            }
            long longer = this == PROPORTIONAL ? Math.max(0, large.answerBytes() - small.answerBytes()) : 0;
            return large.steps() <= 1.1 * small.steps() + SPARE_STEPS + STEPS_PER_BYTE * longer
                    && large.bytes() <= 1.1 * small.bytes() + SPARE_BYTES + BYTES_PER_BYTE * longer;
        }
    }

    /** A line of the table. */
    private record Entry(
            String request,
            Growth usual,
            Map<Shape, Growth> exceptions,
            @Nullable String until) {
        static Entry parse(String line) {
            List<String> words = List.of(line.split(" +", -1));
            Map<Shape, Growth> exceptions = new EnumMap<>(Shape.class);
            String until = null;
            for (String option : words.subList(2, words.size())) {
                String[] halves = option.split("=", 2);
                if (halves[0].equals("until")) {
                    until = halves[1];
                } else {
                    exceptions.put(Shape.valueOf(upper(halves[0])), Growth.valueOf(upper(halves[1])));
                }
            }
            return new Entry(words.get(1), Growth.valueOf(upper(words.get(0))), exceptions, until);
        }

        private static String upper(String word) {
            return word.toUpperCase(Locale.ROOT);
        }

        Growth in(Shape shape) {
            return exceptions.getOrDefault(shape, usual);
        }
    }

    /** Starts the copy of the server that counts. */
    public static final class Standalone implements ServerWork.Launcher {
        @Override
        public ServerWork.Started start(String configuration, Consumer<String> fatalErrors) throws IOException {
            Server server = Server.start(
                    Features.ALL.parser().parse(configuration, "test", new TreeMap<>(), DataFolder::readMyId),
                    Features.ALL,
                    (code, line, cause) -> fatalErrors.accept(line),
                    HostEnvironment.real());
            Await.until(server::isServing);
            return new ServerWork.Started(server.clientPort(), server.adminPort(), server::close);
        }
    }

    @TempDir
    Path folder;

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private ServerWork.Started server = new ServerWork.Started(0, 0, () -> {});
    private long session;
    private long zxid;
    private String position = "";

    @AfterEach
    void stop() {
        server.stop().run();
        assertThat(fatalErrors).isEmpty();
    }

    private static List<Entry> table() throws IOException {
        return Files.readAllLines(TABLE).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(Entry::parse)
                .toList();
    }

    @Test
    void eachEndpointAndWordIsDeclared() throws Exception {
        List<String> promised = new ArrayList<>(FourLetterWords.KNOWN);
        promised.addAll(FourLetterWords.OF_KEEPER);
        promised.add(PERIODIC);
        Files.readAllLines(ROUTES).stream()
                .filter(line -> line.endsWith(" GET"))
                .forEach(line -> promised.add(line.substring(0, line.indexOf(' '))));
        List<String> requests = table().stream().map(Entry::request).toList();
        assertThat(requests.stream().map(ReadCostsTest::endpoint).distinct())
                .as("the entries of " + TABLE)
                .containsExactlyInAnyOrderElementsOf(promised);

        start();
        String refusal = get("/api/v1/tree/?op=unknown", null);
        assertThat(refusal).contains("op must be one of [");
        String operations = refusal.substring(refusal.indexOf('[') + 1, refusal.indexOf(']'));
        for (String operation : operations.split(", ", -1)) {
            assertThat(requests)
                    .as("op=" + operation)
                    .anyMatch(request -> request.matches("/api/v1/tree/.*op=" + operation + "\\b.*"));
        }
    }

    /** Removes the arguments, and all that follows a prefix. */
    private static String endpoint(String request) {
        return request.replaceFirst("\\?.*", "").replaceFirst("^(/api/v1/\\w+/).*", "$1");
    }

    @ParameterizedTest
    @EnumSource
    void costsGrowAsDeclared(Shape shape) throws Exception {
        start();
        try (Client client = connect()) {
            session = client.sessionId();
            for (String path : List.of("/a", "/changed")) {
                client.call(create(path, false));
            }
            position = get("/changes?from=now", "id:").replaceFirst("(?s).*id: ([^/\\s]+).*", "$1");
            // A list of one data watch must not cost as much as all watches.
            client.call(Call.data("/a", true));
            grow(client, shape, 0, SMALL);
            Map<Entry, Cost> small = new LinkedHashMap<>();
            for (Entry entry : table()) {
                for (int run = 0; run < SMALL_RUNS && entry.in(shape).isMeasured(); run++) {
                    small.merge(entry, measure(entry), Cost::least);
                }
            }
            grow(client, shape, SMALL, LARGE);
            List<String> violations = new ArrayList<>();
            for (Map.Entry<Entry, Cost> before : small.entrySet()) {
                Growth growth = before.getKey().in(shape);
                Cost large = measureUntilAllowed(before.getKey(), growth, before.getValue());
                if (!growth.allows(before.getValue(), large)) {
                    violations.add(before.getKey().request + " is not " + growth + ": " + before.getValue()
                            + " grows to " + large + "\n");
                }
            }
            assertThat(violations).isEmpty();
        }
    }

    /** Repeats a request, because background work can add to its cost. */
    private Cost measureUntilAllowed(Entry entry, Growth growth, Cost small) {
        List<Cost> runs = new ArrayList<>();
        Await.until(() -> {
            runs.add(measure(entry));
            return runs.size() == MAX_LARGE_RUNS || growth.allows(small, least(runs));
        });
        return least(runs);
    }

    private static Cost least(List<Cost> runs) {
        return runs.stream().reduce(Cost::least).orElseThrow();
    }

    private void start() throws IOException, ReflectiveOperationException {
        ZooCfg file = ZooCfg.member(folder.resolve("data"), 1)
                .with(ZooCfg.serverLine(1), "standaloneEnabled=false", ZooCfg.SUPER_USER)
                .with("4lw.commands.whitelist=*", "maxSessionTimeout=" + Cluster.SESSION_MILLIS)
                .with("admin.rateLimiterIntervalInMS=0");
        server = ServerWork.start(Standalone.class, file.text(), fatalErrors::add);
        Await.text(() -> get("/health/ready", null), " 200 OK");
    }

    private Client connect() throws InterruptedException {
        Client.Listener deaf = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        return Client.connect(
                Servers.parse("127.0.0.1:" + server.clientPort()),
                Transport.PLAIN,
                Cluster.SESSION_MILLIS,
                List.of(),
                deaf);
    }

    private static Call<?> create(String path, boolean isEphemeral) {
        return Call.create(path, null, AccessRule.OPEN, new CreateOptions(isEphemeral, false, false, 0));
    }

    private void grow(Client client, Shape shape, int from, int to) throws InterruptedException {
        int batch = 500;
        for (int first = from; first < to; first += batch) {
            List<Call<?>> calls = IntStream.range(first, first + batch)
                    .<Call<?>>mapToObj(shape::add)
                    .toList();
            if (shape != Shape.WATCHES) {
                assertThat(client.call(Call.multi(calls))).allMatch(part -> part.error() == 0);
            }
            if (shape == Shape.WATCHES || shape == Shape.CHILD_WATCHES) {
                Stream<Call<?>> watches = shape == Shape.WATCHES
                        ? calls.stream()
                        : IntStream.range(first, first + batch).mapToObj(i -> Call.children("/a/n" + i, true));
                List<CompletableFuture<?>> replies = new ArrayList<>();
                for (Call<?> call : watches.toList()) {
                    replies.add(client.send(call));
                }
                replies.forEach(CompletableFuture::join);
            }
        }
        zxid = client.call(Call.set("/changed", new byte[1], -1)).mzxid();
        ServerWork.runPeriodicTasks();
    }

    private Cost measure(Entry entry) throws Exception {
        return ServerWork.of(() -> {
            if (entry.request.equals(PERIODIC)) {
                ServerWork.runPeriodicTasks();
                return 0;
            }
            if (!entry.request.startsWith("/")) {
                return ask(entry.request).length();
            }
            String path = entry.request
                    .replace("SESSION", "0x" + Long.toHexString(session))
                    .replace("POSITION", position)
                    .replace("ZXID", "0x" + Long.toHexString(zxid));
            String answer = get(path, entry.until);
            // A refusal is cheap at each size.
            String end = answer.substring(Math.max(0, answer.length() - 300));
            assertThat(answer.lines().findFirst()).as("%s: %s", path, end).hasValue("HTTP/1.1 200 OK");
            assertThat(end).as(path).doesNotContainPattern("\"error\" ?: ?\"");
            return answer.length();
        });
    }

    private String ask(String word) throws IOException {
        try (Wire wire = new Wire(server.clientPort())) {
            byte[] letters = word.getBytes(StandardCharsets.US_ASCII);
            wire.sendRaw(
                    word.equals("sess")
                            ? ByteBuffer.allocate(12)
                                    .put(letters)
                                    .putLong(session)
                                    .array()
                            : letters);
            String answer = wire.rest();
            assertThat(answer.lines().findFirst().orElse(""))
                    .as(word)
                    .doesNotContain("not executed", "not currently serving", "Try again");
            return answer;
        }
    }

    /** @param until a text in the last line to read of an endless stream */
    private String get(String path, @Nullable String until) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.adminPort());
                Wire wire = new Wire(socket)) {
            wire.sendRaw(("GET " + path + " HTTP/1.1\r\nHost: here\r\nAuthorization: digest super:test\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            if (until == null) {
                return wire.rest();
            }
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            StringBuilder answer = new StringBuilder();
            for (String line = ""; !line.contains(until); answer.append(line).append('\n')) {
                line = Objects.requireNonNull(in.readLine(), () -> path + " has ended early: " + answer);
            }
            return answer.toString();
        }
    }
}
