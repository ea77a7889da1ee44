package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
import synod.server.gateway.ServerWork.Cost;
import synod.server.http.RouteDescriptions;
import synod.testkit.Await;
import synod.testkit.Http;
import synod.testkit.Wire;

/** Runs each reading endpoint and four-letter word at two sizes, and compares its growth with that in {@code read-costs.txt}. */
@Tag("full")
@Timeout(600)
final class ReadCostsTest {
    private static final Path TABLE = Path.of("src/test/resources/read-costs.txt");
    private static final Pattern GET_ENDPOINT = Pattern.compile("\"(/[^\"]*)\"\\s*:\\s*\\{\\s*\"get\"");
    private static final String PERIODIC = "periodic-tasks";
    private static final String LINK = "/mirror";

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
                case WATCHES -> Call.watchSubtree("/a/n" + number);
                case EPHEMERALS -> create("/a/n" + number, true);
            };
        }

        /** Returns the factor by which the steps of one slice may grow. In the deep tree, the longer paths alone account for 1.5. */
        double sliceFactor() {
            return this == DEEP ? 1.75 : 1.5;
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
        WRITES;

        /** The factors allow for the longer paths of a larger tree. */
        boolean allows(Shape shape, Cost small, Cost large) {
            if (this == SLICED) {
                return large.turnSteps() <= shape.sliceFactor() * small.turnSteps() + SPARE_STEPS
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

    @TempDir
    Path folder;

    private CountedServer server;
    private long session;
    private long zxid;
    private String position = "";

    @BeforeEach
    void start() throws IOException, ReflectiveOperationException {
        server = new CountedServer(folder.resolve("data"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static List<Entry> table() throws IOException {
        return Files.readAllLines(TABLE).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(Entry::parse)
                .toList();
    }

    @Test
    void eachEndpointAndWordIsDeclared() throws Exception {
        List<String> offered = new ArrayList<>(FourLetterWords.KNOWN);
        offered.addAll(FourLetterWords.OF_KEEPER);
        offered.add(PERIODIC);
        GET_ENDPOINT
                .matcher(Http.at(server.adminPort()).get(RouteDescriptions.PATH).body())
                .results()
                .forEach(endpoint -> offered.add(endpoint.group(1)));
        List<String> requests = table().stream().map(Entry::request).toList();
        assertThat(requests.stream().map(ReadCostsTest::endpoint).distinct())
                .as("the entries of " + TABLE)
                .containsExactlyInAnyOrderElementsOf(offered);

        String refusal = server.get("/api/v1/tree/?op=unknown", null);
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
        try (CountedMirror mirror = new CountedMirror(server, folder.resolve("mirror"));
                Client client = server.connect()) {
            session = client.sessionId();
            for (String path : List.of("/a", "/changed")) {
                client.call(create(path, false));
            }
            position = server.get("/changes?from=now", "id:").replaceFirst("(?s).*id: ([^/\\s]+).*", "$1");
            // A list of one data watch must not cost as much as all watches.
            client.call(Call.data("/a", true));
            grow(client, shape, 0, SMALL);
            Map<Entry, Cost> small = new LinkedHashMap<>();
            for (Entry entry : table()) {
                for (int run = 0; run < SMALL_RUNS && entry.in(shape) != Growth.WRITES; run++) {
                    small.merge(entry, measure(entry, mirror), Cost::least);
                }
            }
            grow(client, shape, SMALL, LARGE);
            List<String> violations = new ArrayList<>();
            for (Map.Entry<Entry, Cost> before : small.entrySet()) {
                Growth growth = before.getKey().in(shape);
                Cost large =
                        measureUntilAllowed(() -> measure(before.getKey(), mirror), shape, growth, before.getValue());
                if (!growth.allows(shape, before.getValue(), large)) {
                    violations.add(before.getKey().request + " is not " + growth + ": " + before.getValue()
                            + " grows to " + large + "\n");
                }
            }
            assertThat(violations).isEmpty();
        }
    }

    /** One chunk of the source then stands for all znodes of the mirror, as on a delayed mirror after a recursive delete. */
    @Test
    void diffIsSlicedAfterTheSourceHasDeletedItsZnodes() throws Exception {
        try (CountedMirror mirror = new CountedMirror(server, folder.resolve("mirror"));
                Client client = server.connect()) {
            for (String path : List.of("/a", "/changed")) {
                client.call(create(path, false));
            }
            Callable<Cost> diff = () -> mirror.server().work().of(() -> {
                String answer = mirror.server().read(CountedMirror.DIFF, null);
                assertThat(answer).contains("\"path\" : \"/a/n");
                return answer.length();
            });
            leaveAtMirrorOnly(client, mirror, SMALL);
            Cost small = diff.call().least(diff.call());
            leaveAtMirrorOnly(client, mirror, LARGE);
            Cost large = measureUntilAllowed(diff, Shape.WIDE, Growth.SLICED, small);
            assertThat(Growth.SLICED.allows(Shape.WIDE, small, large))
                    .as("%s grows to %s", small, large)
                    .isTrue();
        }
    }

    private void leaveAtMirrorOnly(Client client, CountedMirror mirror, int znodes) throws Exception {
        grow(client, Shape.WIDE, 0, znodes);
        mirror.catchUp();
        List<Call<?>> deletes = IntStream.range(0, znodes)
                .<Call<?>>mapToObj(i -> Call.delete("/a/n" + i, -1))
                .toList();
        assertThat(client.call(Call.multi(deletes))).hasSameSizeAs(deletes);
    }

    /** Repeats a request, because background work can add to its cost. */
    private static Cost measureUntilAllowed(Callable<Cost> request, Shape shape, Growth growth, Cost small) {
        List<Cost> runs = new ArrayList<>();
        Await.until(() -> {
            runs.add(request.call());
            return runs.size() == MAX_LARGE_RUNS || growth.allows(shape, small, least(runs));
        });
        return least(runs);
    }

    private static Cost least(List<Cost> runs) {
        return runs.stream().reduce(Cost::least).orElseThrow();
    }

    private static Call<?> create(String path, boolean isEphemeral) {
        return Call.create(
                path, null, AccessRule.OPEN, isEphemeral ? CreateOptions.EPHEMERAL : CreateOptions.PERSISTENT);
    }

    private void grow(Client client, Shape shape, int from, int to) throws InterruptedException {
        int batch = 500;
        for (int first = from; first < to; first += batch) {
            List<Call<?>> calls = IntStream.range(first, first + batch)
                    .<Call<?>>mapToObj(shape::add)
                    .toList();
            if (shape != Shape.WATCHES) {
                assertThat(client.call(Call.multi(calls))).hasSameSizeAs(calls);
            }
            if (shape == Shape.WATCHES || shape == Shape.CHILD_WATCHES) {
                Stream<Call<?>> watches = shape == Shape.WATCHES
                        ? calls.stream()
                        : IntStream.range(first, first + batch)
                                .mapToObj(i -> Call.children("/a/n" + i).watched());
                List<CompletableFuture<?>> replies = new ArrayList<>();
                for (Call<?> call : watches.toList()) {
                    replies.add(client.send(call));
                }
                replies.forEach(CompletableFuture::join);
            }
        }
        zxid = client.call(Call.set("/changed", new byte[1], -1)).mzxid();
        server.work().runPeriodicTasks();
    }

    private Cost measure(Entry entry, CountedMirror mirror) throws Exception {
        return switch (entry.request) {
            case LINK -> measureLink(mirror);
            case CountedMirror.DIFF -> measureDiff(mirror);
            default -> measure(entry);
        };
    }

    /** Measures the source. The length of the answer is unknown, because only the mirror sees it. */
    private Cost measureLink(CountedMirror mirror) throws Exception {
        mirror.catchUp();
        mirror.disconnect();
        return server.work().of(() -> {
            mirror.copyAndCompare();
            return 0;
        });
    }

    /** Measures the mirror. */
    private static Cost measureDiff(CountedMirror mirror) throws Exception {
        mirror.catchUp();
        Cost cost = mirror.server().work().of(() -> {
            String answer = mirror.server().read(CountedMirror.DIFF, null);
            CountedMirror.assertEqual(answer);
            return answer.length();
        });
        mirror.disconnect();
        return cost;
    }

    private Cost measure(Entry entry) throws Exception {
        return server.work().of(() -> {
            if (entry.request.equals(PERIODIC)) {
                server.work().runPeriodicTasks();
                return 0;
            }
            if (!entry.request.startsWith("/")) {
                return ask(entry.request).length();
            }
            String path = entry.request
                    .replace("SESSION", "0x" + Long.toHexString(session))
                    .replace("POSITION", position)
                    .replace("ZXID", "0x" + Long.toHexString(zxid));
            return server.read(path, entry.until).length();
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
}
