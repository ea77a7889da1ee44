package synod.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;
import synod.bench.load.LoadGenerator;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;
import synod.bench.system.Contender;
import synod.bench.system.RunningEnsemble;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;

/** Measures what the history of znodes costs a write, and how the time of an undo depends on the size of the tree. */
public final class HistoryCost {
    private static final int DELETES = 1_000;
    private static final int UNDO_ROUNDS = 9;
    private static final int UNDO_WARM_UPS = 5;
    private static final int SESSION_MILLIS = 30_000;
    private static final long SETTLE_MILLIS = 400;
    private static final long MILLIS = 1_000;

    /** The values of a load. Zeros compress well, and noise does not. */
    private record Values(int bytes, boolean isNoise) {
        String title() {
            return String.format(Locale.ROOT, "%,d bytes of %s", bytes, isNoise ? "noise" : "zeros");
        }
    }

    /** The writes per second of one server with one kind of values in one round. */
    public record Rate(String values, String server, double perSecond) {}

    /** Name of the server without a history. */
    public static final String WITHOUT = "no history";

    /** Name of the server of this build with a history. */
    public static final String WITH = "history";

    private static final List<Values> LOADS =
            List.of(new Values(100, false), new Values(100, true), new Values(1_000, false), new Values(1_000, true));

    private record Side(String title, RunningEnsemble server) {}

    private final Comparison.Settings settings;
    private final Contender synod;
    private final PrintStream out;

    /** @param settings its last contender is this build, and an earlier one is a baseline */
    public HistoryCost(Comparison.Settings settings, PrintStream out) {
        this.settings = settings;
        this.synod = settings.contenders().get(settings.contenders().size() - 1);
        this.out = out;
    }

    private RunningEnsemble start(Contender system, List<String> lines) throws IOException, InterruptedException {
        return RunningEnsemble.start(system, 1, settings.folder(), settings.javaOptions(), lines);
    }

    /** Prints and returns the rates of setData. The servers take turns, and each is compared with the others in the same round. */
    public List<Rate> writes(int warmUpSeconds, int seconds, int keepMiB) throws IOException, InterruptedException {
        List<Side> sides = new ArrayList<>();
        try {
            sides.add(new Side(WITHOUT, start(synod, List.of("synod.history.keepHours=0"))));
            for (Contender system : settings.contenders()) {
                sides.add(new Side(
                        system.equals(synod) ? WITH : "baseline",
                        start(system, List.of("synod.history.keepMiB=" + keepMiB))));
            }
            for (Side side : sides) {
                // Java compiles a part of the server again for each new kind of values.
                for (Values values : LOADS) {
                    load(side, values, warmUpSeconds * MILLIS / LOADS.size());
                }
            }
            out.println(
                    "| setData, 256 at a time | Server | Writes per second | Against no history | Against the row above"
                            + " | Server CPU, s per 100,000 |");
            out.println("| --- | --- | ---: | ---: | ---: | ---: |");
            List<Rate> rates = new ArrayList<>();
            for (Values values : LOADS) {
                rates.addAll(compare(sides, values, seconds * MILLIS));
            }
            return rates;
        } finally {
            for (Side side : sides) {
                side.server.close();
            }
        }
    }

    private List<Rate> compare(List<Side> sides, Values values, long millis) throws IOException {
        List<Rate> rates = new ArrayList<>();
        LoadResult[][] results = new LoadResult[sides.size()][settings.rounds()];
        for (int round = 0; round < settings.rounds(); round++) {
            for (int side : Contender.order(sides.size(), round + 1)) {
                results[side][round] = load(sides.get(side), values, millis);
                rates.add(new Rate(values.title(), sides.get(side).title, results[side][round].operationsPerSecond()));
            }
        }
        for (int side = 0; side < sides.size(); side++) {
            LoadResult[] own = results[side];
            out.printf(
                    Locale.ROOT,
                    "| %s | %s | %,.0f | %s | %s | %.2f |%n",
                    values.title(),
                    sides.get(side).title,
                    spread(round -> own[round].operationsPerSecond()).median(),
                    side == 0 ? "" : change(own, results[0]),
                    side == 0 ? "" : change(own, results[side - 1]),
                    spread(round -> own[round].serverCpuPer100k()).median());
        }
        return rates;
    }

    private String change(LoadResult[] own, LoadResult[] other) {
        Spread percent =
                spread(round -> 100 * own[round].operationsPerSecond() / other[round].operationsPerSecond() - 100);
        return String.format(
                Locale.ROOT, "%+.0f%% (%+.0f to %+.0f)", percent.median(), percent.minimum(), percent.maximum());
    }

    private Spread spread(Function<Integer, Double> ofRound) {
        return Spread.of(IntStream.range(0, settings.rounds())
                .mapToDouble(ofRound::apply)
                .toArray());
    }

    private LoadResult load(Side side, Values values, long millis) throws IOException {
        LoadPlan plan = new LoadPlan(
                side.server.servers(),
                LoadScenario.SET,
                "history",
                settings.keys(),
                0,
                values.bytes,
                SETTLE_MILLIS,
                millis,
                side.server.pids(),
                "");
        return values.isNoise ? LoadGenerator.runWithNoise(plan) : LoadGenerator.run(plan);
    }

    /** Prints the time to undo a thousand deletes, in a subtree of this size and in one of a tenth of it. */
    void undo(int znodes) throws IOException, InterruptedException {
        out.println("| Znodes | Undo of 1,000 deletes, ms |");
        out.println("| ---: | ---: |");
        double small = undoIn(Math.max(DELETES, znodes / 10));
        double large = undoIn(Math.max(DELETES, znodes));
        out.printf(Locale.ROOT, "%nThe larger tree takes %.2f times as long.%n", large / small);
    }

    private double undoIn(int znodes) throws IOException, InterruptedException {
        int port = RunningEnsemble.freePorts(1).get(0);
        try (RunningEnsemble server = start(synod, TopCost.httpLines(port));
                Client client = connect(server)) {
            client.call(Call.createWithoutStat("/tree", null, AccessRule.OPEN));
            for (int first = 0; first < znodes; first += DELETES) {
                client.call(multi(first, 1, path -> Call.createWithoutStat(path, new byte[100], AccessRule.OPEN)));
            }
            double[] millis = new double[UNDO_ROUNDS];
            for (int round = -UNDO_WARM_UPS; round < UNDO_ROUNDS; round++) {
                long zxid = client.call(Call.exists("/tree")).pzxid();
                client.call(multi(0, znodes / DELETES, path -> Call.delete(path, -1)));
                long began = System.nanoTime();
                restore(port, zxid);
                millis[Math.max(0, round)] = (System.nanoTime() - began) / 1e6;
            }
            Spread spread = Spread.of(millis);
            out.printf(
                    Locale.ROOT,
                    "| %,d | %.0f (%.0f to %.0f) |%n",
                    znodes,
                    spread.median(),
                    spread.minimum(),
                    spread.maximum());
            return spread.median();
        }
    }

    private static Call<?> multi(int first, int step, Function<String, Call<?>> part) {
        return Call.multi(IntStream.range(0, DELETES)
                .<Call<?>>mapToObj(i -> part.apply("/tree/n" + (first + i * step)))
                .toList());
    }

    private static Client connect(RunningEnsemble server) throws InterruptedException {
        Servers address = Servers.parse("127.0.0.1:" + server.address(0).getPort());
        return Client.connect(address, Transport.PLAIN, SESSION_MILLIS, List.of(), new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        });
    }

    private static void restore(int port, long zxid) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/api/v1/restore/tree?limit=0&at=0x" + Long.toHexString(zxid))
                        .toURL()
                        .openConnection();
        connection.setRequestMethod("POST");
        connection.setRequestProperty("Authorization", TopCost.LOGIN);
        try (InputStream answer = connection.getInputStream()) {
            String text = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            if (!text.contains("\"create\":" + DELETES)) {
                throw new IOException("the restore has not brought back " + DELETES + " znodes: " + text);
            }
        }
    }
}
