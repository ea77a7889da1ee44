package synod.cli.sessions;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.admin.Consent;
import synod.cli.output.HumanText;
import synod.cli.output.JsonOption;
import synod.cli.output.Table;
import synod.cli.sessions.Balance.Load;
import synod.cli.sessions.Balance.Move;
import synod.kernel.JsonPart;
import synod.server.api.JsonObject;

/** Implements {@code synod balance}, which moves idle clients from the fullest servers to the others. */
@Command(
        name = "balance",
        description = "Gradually rebalances client connections across the servers.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "The fullest servers disconnect idle clients, which reconnect elsewhere and keep",
            "their sessions. A client that lands on another full server is disconnected",
            "again, but the previewed maximum is never exceeded. Known lock holders and",
            "leaders, ClickHouse, local sessions, and sessions with a timeout below 6 s stay",
            "connected. It needs an admin token, and all servers must be up. Ctrl-C stops it",
            "immediately.",
            "",
            "Exit codes: 0 balanced, 1 refused or still unbalanced, 2 invalid command line,",
            "3 no answer from the server.",
            "",
            "Examples:",
            "  synod balance --dry-run",
            "  synod balance --rate 50 --apply"
        })
public final class BalanceVerb implements Callable<Integer> {
    private static final String ROUTE = "balance";
    private static final int MAX_RATE = 1_000;
    private static final int ROUND_MILLIS = 1_000;

    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Mixin
    private Consent consent = new Consent();

    @Mixin
    private JsonOption json = new JsonOption();

    @Option(names = "--rate", paramLabel = "N", description = "Disconnects per second, at most 1000 (10).")
    private int rate = 10;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of clients to disconnect. Default: the sum of TO MOVE.")
    private @Nullable Integer maxMoves;

    @Option(
            names = "--include-holders",
            description = "Also disconnects lock holders and leaders, which may then step down.")
    private boolean includesHolders;

    @Override
    public Integer call() throws InterruptedException {
        if (rate < 1 || rate > MAX_RATE) {
            throw new ParameterException(spec.commandLine(), "--rate must be from 1 to " + MAX_RATE);
        }
        if (maxMoves != null && maxMoves < 1) {
            throw new ParameterException(spec.commandLine(), "--limit must be at least 1");
        }
        try {
            balance(server.client(), json.text());
            return 0;
        } catch (AdminException e) {
            spec.commandLine().getOut().flush();
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private void balance(AdminClient client, PrintWriter out) throws InterruptedException {
        JsonPart now = client.api("now", Map.of("series", "false"));
        List<String> ids = now.at("ensemble", "ids").texts();
        List<String> members = ids.isEmpty() ? List.of(now.at("server").shown("id")) : ids;
        List<Load> loads = loads(client, members, 0);
        Balance balance = new Balance(loads, maxMoves);
        print(balance, loads, out);
        int holders = loads.stream().mapToInt(Load::holders).sum();
        if (holders > 0) {
            out.println("Lock holders and leaders (" + holders
                    + (includesHolders
                            ? ") can be disconnected, and may step down."
                            : ") stay connected, unless you add --include-holders."));
        }
        if (!balance.isOver(loads)) {
            int owners = loads.stream().mapToInt(Load::owners).sum();
            out.println("At most " + HumanText.count(balance.maxMoves(), "client", "clients")
                    + " will be disconnected, each "
                    + (balance.maxDisconnects() == 1 ? "once" : "up to " + balance.maxDisconnects() + " times")
                    + ", for up to two seconds at a time.");
            if (balance.maxDisconnects() > 1) {
                out.println("Clients choose their next server, so one that lands on a full server moves again.");
            }
            if (owners > 0) {
                out.println("Owners of ephemeral znodes (" + owners
                        + ") move last, because they may hold locks of unknown recipes.");
            }
            if (consent.ask(out)) {
                finish(balance, run(client, members, balance, out), out);
            } else {
                report(balance, loads);
            }
        } else {
            finish(balance, loads, out);
        }
    }

    private List<Load> run(AdminClient client, List<String> members, Balance balance, PrintWriter out)
            throws InterruptedException {
        long start = System.nanoTime();
        List<Load> loads = loads(client, members, 0);
        while (!balance.isOver(loads)) {
            int moved = 0;
            for (Move move : balance.next(loads)) {
                int count = balance.allowed(move, rate - moved);
                if (count > 0) {
                    JsonPart answer = send(client, move, count, start);
                    int done = (int) answer.number("moved");
                    balance.onMoved(move, done, answer.at("movedSessions").texts());
                    moved += done;
                }
            }
            balance.endRound(moved);
            Thread.sleep(ROUND_MILLIS);
            loads = loads(client, members, ageMillis(start));
            if (moved > 0) {
                out.println("moved " + balance.moved() + ", clients "
                        + loads.stream().map(Load::clients).toList());
                out.flush();
            }
        }
        print(balance, loads, out);
        return loads;
    }

    private static long ageMillis(long start) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }

    private Map<String, String> arguments(String member, long ageMillis) {
        return new HashMap<>(Map.of(
                "member",
                member,
                "ageMillis",
                Long.toString(ageMillis),
                "includeHolders",
                Boolean.toString(includesHolders)));
    }

    private JsonPart send(AdminClient client, Move move, int count, long start) throws InterruptedException {
        Map<String, String> arguments = arguments(move.server(), ageMillis(start));
        arguments.put("count", Integer.toString(count));
        if (!move.sessions().isEmpty()) {
            arguments.put("sessions", String.join(",", move.sessions()));
        }
        JsonPart answer = client.slowApi("POST", ROUTE, "", arguments);
        if (answer.has("code")) {
            throw new AdminException(
                    AdminException.FAILED, "server " + move.server() + " refused: " + answer.shown("error"));
        }
        return answer;
    }

    private List<Load> loads(AdminClient client, List<String> members, long ageMillis) throws InterruptedException {
        List<Load> loads = new ArrayList<>();
        for (String member : members) {
            JsonPart answer;
            try {
                answer = client.api(ROUTE, arguments(member, ageMillis));
            } catch (AdminException e) {
                throw new AdminException(
                        AdminException.FAILED,
                        "clients move only while all servers answer. Server " + member + ": " + e.getMessage());
            }
            loads.add(new Load(
                    member,
                    (int) answer.number("clients"),
                    (int) answer.number("movable"),
                    (int) answer.number("owners"),
                    (int) answer.number("holders"),
                    answer.at("arrived").texts()));
        }
        return loads;
    }

    private static void print(Balance balance, List<Load> loads, PrintWriter out) {
        Table table = new Table("SERVER", "CLIENTS", "CAN MOVE", "TO MOVE");
        loads.forEach(load ->
                table.add(List.of(load.server(), load.clients(), load.movable(), balance.surplus(load, loads))));
        table.lines().forEach(out::println);
    }

    private void report(Balance balance, List<Load> loads) {
        List<JsonObject> servers = loads.stream()
                .map(load -> JsonObject.of("id", Long.valueOf(load.server()))
                        .with("clients", load.clients())
                        .with("canMove", load.movable())
                        .with("toMove", balance.surplus(load, loads)))
                .toList();
        json.print(JsonObject.of("even", balance.isEven(loads))
                .with("maxClients", balance.limit(loads))
                .with("moved", balance.moved())
                .with("servers", servers));
    }

    private void finish(Balance balance, List<Load> loads, PrintWriter out) {
        report(balance, loads);
        if (!balance.isEven(loads)) {
            String reason =
                    balance.movesLeft() == 0 && loads.stream().anyMatch(load -> balance.surplus(load, loads) > 0)
                            ? "This run has reached its maximum: repeat it, or raise --limit"
                            : "They are busy or spared, or have connected during this run";
            throw new AdminException(
                    AdminException.FAILED,
                    balance.haveComeBack(loads)
                            ? "clients have come back to a full server, by chance or because they know no other."
                                    + " Give them the addresses of all servers if they lack any, and repeat the command"
                            : "a server still has more than " + balance.limit(loads) + " clients. " + reason);
        }
        out.println("The clients are even: no server has more than " + balance.limit(loads) + ".");
    }
}
