package synod.cli.status;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.FailureHandler;
import synod.cli.client.VerbContext;
import synod.cli.output.Table;
import synod.client.Servers;
import synod.client.Transport;
import synod.kernel.Json;

/** Implements {@code status}, which prints the state of each server. */
@Command(
        name = "status",
        description = {
            "Prints the state of each server.",
            "A row contains the role, the voting status, the last zxid, the number of changes that the server has not"
                    + " applied yet (lag), the number of clients, and the release."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every server serves clients",
            "1:a server does not serve clients, does not answer, or does not vote yet",
            "2:invalid command line",
            "3:no server serves clients"
        },
        footer = {
            "",
            "Examples:",
            "  status",
            "  status db1:2181,db2:2181,db3:2181",
            "  status --all",
            "  status --json | jq 'select(.error) | .server'"
        })
public final class StatusVerb implements Callable<Integer> {
    /** Exit code if only some servers serve clients. */
    private static final int DEGRADED = 1;

    private static final int MAX_THREADS = 16;

    private final VerbContext context;

    @Parameters(arity = "0..1", paramLabel = "HOST:PORT[,...]", description = "Servers; the same as --server.")
    private @Nullable String named;

    @Option(names = "--all", description = "Also prints all metrics of srvr and mntr.")
    private boolean isAll;

    @Option(names = "--json", description = "Prints one JSON object for each server, on a line of its own.")
    private boolean isJson;

    public StatusVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<ServerStatus> all = ask(named == null ? context.servers() : ConnectionOptions.parse(named));
        long newest = 0;
        for (ServerStatus each : all) {
            Long zxid = each.zxid();
            newest = zxid == null || Long.compareUnsigned(zxid, newest) < 0 ? newest : zxid;
        }
        if (isJson) {
            for (ServerStatus each : all) {
                context.out().line(Json.compact(each.json(newest, isAll)));
            }
        } else {
            printTable(all, newest);
        }
        return exitCode(all);
    }

    private static int exitCode(List<ServerStatus> all) {
        if (all.stream().allMatch(each -> each.error() != null)) {
            return FailureHandler.NOT_CONNECTED;
        }
        return all.stream().anyMatch(each -> each.error() != null || each.isRecovering()) ? DEGRADED : 0;
    }

    /** Asks all servers at the same time. So their zxids are comparable, and a stopped server does not delay the others. */
    private List<ServerStatus> ask(Servers servers) throws InterruptedException {
        Transport transport = context.transport();
        int timeoutMillis = context.replyTimeoutMillis();
        ExecutorService threads =
                Executors.newFixedThreadPool(Math.min(MAX_THREADS, servers.all().size()));
        try {
            List<Callable<ServerStatus>> questions = new ArrayList<>();
            for (Servers.Address server : servers.all()) {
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

    private void printTable(List<ServerStatus> all, long newest) {
        Table table = new Table("SERVER", "ROLE", "VOTES", "ZXID", "LAG", "CLIENTS", "RELEASE");
        for (ServerStatus each : all) {
            List<String> row = new ArrayList<>(List.of(each.server().toString()));
            row.addAll(each.cells(newest));
            row.add(each.remark());
            table.add(row);
        }
        table.lines().forEach(context.out()::line);
        if (isAll) {
            all.forEach(this::printFigures);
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
