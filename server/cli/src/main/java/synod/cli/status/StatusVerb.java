package synod.cli.status;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.AdminException;
import synod.cli.admin.ServerRelease;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.FailureHandler;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.Table;
import synod.client.Servers;
import synod.client.Transport;
import synod.feature.members.MembersFeature;
import synod.server.json.Json;

/** Implements {@code status}, which prints the state of each server. */
@Command(
        name = "status",
        description = {
            "Prints the state of each server.",
            "A row contains the role, the voting status, the last zxid, the number of changes that the server has not"
                    + " applied yet (lag), the number of clients, and the release.",
            "The table also has the members that you have not named. They count for the exit code and for JSON only with"
                    + " --ensemble."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every server serves clients",
            "1:a server does not serve clients, does not answer, or does not vote",
            "2:invalid command line",
            "3:no server serves clients"
        },
        footer = {
            "",
            "Examples:",
            "  status",
            "  status db1:2181,db2:2181,db3:2181",
            "  status --ensemble db1:2181",
            "  status --all",
            "  status --json | jq 'select(.error) | .server'"
        })
public final class StatusVerb implements Callable<Integer> {
    /** Exit code if only some servers serve clients. */
    private static final int DEGRADED = 1;

    private static final int MAX_THREADS = 16;

    /** A voter that has just begun to serve counts only when the reports about its links have gone round. */
    private static final int REPORT_ATTEMPTS = 5;

    private static final long REPORT_PAUSE_MILLIS = 300;

    private final VerbContext context;

    @Parameters(arity = "0..1", paramLabel = "HOST:PORT[,...]", description = "Servers; the same as --server.")
    private @Nullable String named;

    @Option(names = "--all", description = "Also prints all metrics of srvr and mntr.")
    private boolean isAll;

    @Option(
            names = "--ensemble",
            description =
                    "Checks all members, including those that you did not name. Exits with 1 if one does not accept writes or, with three"
                            + " or more voters, if one more failure would cost the quorum or the admin port cannot tell.")
    private boolean isEnsemble;

    @Option(names = "--json", description = "Prints one JSON object for each server, on a line of its own.")
    private boolean isJson;

    public StatusVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<ServerStatus> asked =
                new ArrayList<>(ask((named == null ? context.servers() : ConnectionOptions.parse(named)).all()));
        OtherMembers.Found others = OtherMembers.Found.NONE;
        String unknown = null;
        try {
            if (isEnsemble || !isJson) {
                others = findOthers(asked);
            }
        } catch (AdminException e) {
            unknown = "synod: the other members are unknown: " + HumanText.inline(String.valueOf(e.getMessage()));
        }
        List<StatusRow> rows = new ArrayList<>(asked.stream().map(StatusRow::of).toList());
        rows.addAll(others.rows());
        print(rows);
        warnOfOldRelease(rows);
        // A user who names several servers has probably named all.
        if (unknown != null && (isEnsemble || asked.size() == 1)) {
            context.out().flush();
            context.err().line(unknown + (isEnsemble ? "" : ". Try status --ensemble"));
        }
        if (!isEnsemble) {
            return exitCode(asked);
        }
        int code = exitCode(rows.stream().map(StatusRow::status).toList());
        Optional<StatusRow> limited =
                rows.stream().filter(row -> row.status().isLimited()).findFirst();
        if (code == 0 && limited.isPresent()) {
            context.out().flush();
            context.err()
                    .line(HumanText.inline(
                            "synod: " + limited.get().name() + " does not accept all writes. Run synod doctor"));
            return DEGRADED;
        }
        if (code == 0 && others.isFragile()) {
            context.out().flush();
            context.err()
                    .line(
                            "synod: one more failure would cost the quorum: a voter lags, or two cannot reach each other. See synod member list");
        }
        String whyUnchecked = others.whyUnchecked();
        if (code == 0 && whyUnchecked != null) {
            context.out().flush();
            context.warn("all members serve clients, but the command did not check whether a voter may fail: "
                    + HumanText.inline(whyUnchecked));
            // ZAB has no such check, so the command could never succeed there.
            boolean usesZab = whyUnchecked.contains(MembersFeature.UNSUPPORTED)
                    || rows.stream().anyMatch(row -> row.status().isApache());
            code = usesZab ? 0 : DEGRADED;
        }
        return Math.max(code, unknown != null || others.isFragile() ? DEGRADED : 0);
    }

    private void warnOfOldRelease(List<StatusRow> rows) {
        for (StatusRow row : rows) {
            String release = row.status().release();
            String problem = release == null ? null : ServerRelease.of(release).problem(row.name());
            if (problem != null) {
                context.out().flush();
                context.warn(HumanText.inline(problem));
                return;
            }
        }
    }

    /** Replaces the answers of the named servers with newer ones. */
    private OtherMembers.Found findOthers(List<ServerStatus> asked) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            OtherMembers.Found found = OtherMembers.of(
                    context.options(), List.copyOf(asked), isEnsemble, others -> askAlso(others, asked));
            boolean isWell =
                    exitCode(Stream.concat(asked.stream(), found.rows().stream().map(StatusRow::status))
                                    .toList())
                            == 0;
            if (!isEnsemble || !found.isFragile() || !isWell || attempt == REPORT_ATTEMPTS) {
                return found;
            }
            Thread.sleep(REPORT_PAUSE_MILLIS);
        }
    }

    /** Asks the named servers once more, together with the others. Otherwise they would seem to lag. */
    private List<ServerStatus> askAlso(List<Servers.Address> others, List<ServerStatus> asked)
            throws InterruptedException {
        if (others.isEmpty()) {
            return List.of();
        }
        List<Servers.Address> all = new ArrayList<>(others);
        asked.stream().filter(ServerStatus::hasAnswered).forEach(each -> all.add(each.server()));
        List<ServerStatus> answers = ask(all);
        Iterator<ServerStatus> newer = answers.listIterator(others.size());
        asked.replaceAll(each -> each.hasAnswered() ? newer.next() : each);
        return answers.subList(0, others.size());
    }

    /** Returns the zxid from which the lags count. A follower can seem ahead of its leader, if it has answered a moment later. */
    private static long newestZxid(List<StatusRow> rows) {
        long highest = 0;
        long ofLeader = 0;
        for (StatusRow row : rows) {
            Long zxid = row.status().zxid();
            if (zxid != null) {
                highest = Long.compareUnsigned(zxid, highest) > 0 ? zxid : highest;
                boolean leads = "leader".equals(row.status().role());
                ofLeader = leads && Long.compareUnsigned(zxid, ofLeader) > 0 ? zxid : ofLeader;
            }
        }
        return ofLeader != 0 && ofLeader >>> 32 == highest >>> 32 ? ofLeader : highest;
    }

    private void print(List<StatusRow> rows) {
        long newest = newestZxid(rows);
        if (!isJson) {
            printTable(rows, newest);
            return;
        }
        for (StatusRow row : rows) {
            Map<String, @Nullable Object> object = row.status().json(newest, isAll);
            if (isEnsemble) {
                object.put("server", row.name());
                object.put("id", row.id());
            }
            context.out().line(Json.compact(object));
        }
    }

    private static int exitCode(List<ServerStatus> all) {
        if (all.stream().allMatch(each -> each.error() != null)) {
            return FailureHandler.NOT_CONNECTED;
        }
        return all.stream().anyMatch(each -> each.error() != null || each.isRecovering() || each.areWritesStopped())
                ? DEGRADED
                : 0;
    }

    /** Asks all servers at the same time. So their zxids are comparable, and a stopped server does not delay the others. */
    private List<ServerStatus> ask(List<Servers.Address> servers) throws InterruptedException {
        Transport transport = context.transport();
        int timeoutMillis = context.replyTimeoutMillis();
        ExecutorService threads = Executors.newFixedThreadPool(Math.max(1, Math.min(MAX_THREADS, servers.size())));
        try {
            List<Callable<ServerStatus>> questions = new ArrayList<>();
            for (Servers.Address server : servers) {
                questions.add(() -> ServerStatus.ask(server, transport, timeoutMillis));
            }
            List<ServerStatus> answers = new ArrayList<>();
            for (Future<ServerStatus> answer : threads.invokeAll(questions)) {
                answers.add(answer.get());
            }
            return answers;
        } catch (ExecutionException e) {
            throw new IllegalStateException("unexpected error while asking a server", e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    private void printTable(List<StatusRow> rows, long newest) {
        Table table = new Table("SERVER", "ROLE", "VOTES", "ZXID", "LAG", "CLIENTS", "RELEASE");
        for (StatusRow row : rows) {
            List<String> cells = new ArrayList<>(List.of(row.name()));
            cells.addAll(row.status().cells(newest));
            cells.add(row.remark());
            table.add(cells.stream().map(HumanText::inline).toList());
        }
        table.lines().forEach(context.out()::line);
        if (isAll) {
            rows.stream()
                    .map(StatusRow::status)
                    .filter(ServerStatus::hasAnswered)
                    .forEach(this::printFigures);
        }
    }

    private void printFigures(ServerStatus status) {
        if (!status.figures().isEmpty()) {
            context.out().line("");
            context.out().line(status.server().toString());
            status.figures().forEach((name, value) -> context.out().line("  " + name + "  " + value));
        }
    }
}
