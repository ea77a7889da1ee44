package synod.cli.mirror;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.UsageException;
import synod.cli.output.HumanText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.service.mirror.state.Position;

/** Implements {@code synod mirror write-back}, which keeps the old ensemble of ZooKeeper up to date after a switch. */
@Command(
        name = "write-back",
        description = "Replicates changes back to the old ZooKeeper ensemble, for a rollback.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Start it after synod mirror switch, and keep it running while you may want to",
            "roll back. It copies persistent znodes with their data, ACLs and sequence",
            "counters, and deletes all others from ZooKeeper. It needs super user",
            "credentials for both ensembles. If another client has written to ZooKeeper",
            "since the switchover, it lists those znodes and exits without changing them.",
            "",
            "Exit codes: 0 both are equal (with --once), 1 refused or failed, 2 invalid",
            "command line, 3 no connection.",
            "",
            "Examples:",
            "  synod mirror write-back --server new:2181 --to zk1:2181 --auth-file auth",
            "  synod mirror write-back --once --to zk1:2181 --auth-file auth"
        })
final class WriteBackVerb implements Callable<Integer> {
    private static final Duration COMPARE_EVERY = Duration.ofMinutes(10);
    private static final long COLLECT_MILLIS = 100;
    private static final long RETRY_MILLIS = 1_000;
    private static final int MAX_CHANGED_PATHS = 100_000;
    private static final int LAST_PASSES = 3;
    private static final int MAX_NAMED = 20;

    // Picocli sets it before the call.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "HOST:PORT[,...]",
            description = "Connect string of the old ZooKeeper ensemble.")
    private String to = "";

    @Option(names = "--once", description = "Exits once both ensembles are identical. Stop the clients first.")
    private boolean isOnce;

    @Option(names = "--overwrite", description = "Lets the initial sync overwrite writes that only ZooKeeper has.")
    private boolean overwrites;

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description =
                    "Admin port of a Synod server, to look up the switchover's zxid. Default: discovered from --server.")
    private @Nullable String admin;

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    /** The paths that have changed at Synod, and their parents. Thread-safe. */
    private static final class ChangedPaths implements Client.Listener {
        private Set<String> paths = new HashSet<>();
        private boolean isComplete;

        @Override
        public synchronized void onEvent(Event event) {
            isComplete &= paths.size() < MAX_CHANGED_PATHS;
            if (isComplete) {
                paths.add(event.path());
                paths.add(event.path().substring(0, Math.max(1, event.path().lastIndexOf('/'))));
            }
        }

        /** A recursive watch misses the events between two connections. */
        @Override
        public void onState(Client.State state, String detail) {
            markIncomplete();
        }

        synchronized void markIncomplete() {
            isComplete = false;
        }

        /** Returns true if events are missing since the last call. */
        synchronized boolean takeIncomplete() {
            boolean wasComplete = isComplete;
            isComplete = true;
            return !wasComplete;
        }

        synchronized Set<String> take() {
            Set<String> taken = paths;
            paths = new HashSet<>();
            return taken;
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        ChangedPaths changed = new ChangedPaths();
        Servers oldServers;
        try {
            oldServers = Servers.parse(to).requireNoChroot("a write-back");
        } catch (IllegalArgumentException e) {
            return fail(e.getMessage(), AdminException.USAGE);
        }
        try (Client synod = connect(connection.servers().requireNoChroot("a write-back"), changed);
                Client old = connect(oldServers, changed)) {
            WriteBack writeBack = new WriteBack(synod, old);
            writeBack.begin(this::switchZxid);
            if (isOnce) {
                finish(writeBack);
            } else {
                follow(writeBack, synod, changed);
            }
            return 0;
        } catch (WriteBack.StoppedException e) {
            return fail(HumanText.inline(String.valueOf(e.getMessage())), AdminException.FAILED);
        } catch (AdminException e) {
            return fail(e.getMessage(), e.exitCode());
        } catch (IllegalArgumentException | UsageException | IOException e) {
            return fail(e.getMessage(), AdminException.USAGE);
        } catch (NotConnectedException e) {
            return fail(e.getMessage(), AdminException.NOT_CONNECTED);
        } catch (LoginFailedException e) {
            return fail(e.getMessage(), AdminException.FAILED);
        } catch (ServerErrorException e) {
            String advice = e.code() == ServerError.NO_AUTH ? ". Log in as the super user, with --auth-file" : "";
            return fail(e.getMessage() + advice, AdminException.FAILED);
        }
    }

    /** A new session is safe: the marker's version guards each write, and each change of the state starts a full comparison. */
    private Client connect(Servers servers, ChangedPaths changed) throws IOException, InterruptedException {
        return connection
                .builder(servers)
                .listener(changed)
                .renewExpiredSessions()
                .connect();
    }

    private int fail(@Nullable String text, int exitCode) {
        spec.commandLine().getErr().println("synod: " + text);
        return exitCode;
    }

    private void reportRetry(Exception reason) {
        String text = HumanText.inline(String.valueOf(reason.getMessage()));
        spec.commandLine().getErr().println("synod: " + text + "; comparing again");
    }

    /** After a promotion with loss, the mirror can lack writes before its position too. So only a switch has such a zxid. */
    private long switchZxid() throws InterruptedException {
        try {
            return AdminLogin.clientBeside(connection, admin).run("mirrors").at("mirrors").list().stream()
                    .filter(mirror -> mirror.flag("zookeeper") && mirror.is("phase", "finished"))
                    .mapToLong(mirror -> Position.parse(mirror.shown("applied")).zxid())
                    .findFirst()
                    .orElse(0);
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: cannot ask for the zxid of the switch: " + e.getMessage());
            return 0;
        }
    }

    private void reportClosed(WriteBack.Result result) {
        PrintWriter err = spec.commandLine().getErr();
        result.closed().entrySet().stream().limit(MAX_NAMED).forEach(znode -> {
            List<String> schemes =
                    znode.getValue().stream().map(AccessRule::scheme).distinct().toList();
            err.println(HumanText.inline(
                    "synod: ZooKeeper refuses the ACL of " + znode.getKey() + ", with the schemes " + schemes));
        });
        if (!result.closed().isEmpty()) {
            err.println("synod: only the super user can use "
                    + HumanText.count(result.closed().size(), "such znode", "such znodes")
                    + " at ZooKeeper. Change the ACL at Synod, or give ZooKeeper the authProvider for its scheme");
        }
    }

    private WriteBack.Result compareAll(WriteBack writeBack)
            throws InterruptedException, WriteBack.ChangedMeanwhileException {
        PrintWriter out = spec.commandLine().getOut();
        out.println("Comparing all znodes ...");
        WriteBack.Result result =
                writeBack.equalizeAll(overwrites ? path -> out.println("Overwriting " + HumanText.inline(path)) : null);
        overwrites = false;
        out.println("Wrote " + HumanText.count(result.changes(), "change", "changes") + " to ZooKeeper.");
        return result;
    }

    /** Repeats the comparison until one finds nothing. */
    private void finish(WriteBack writeBack) throws InterruptedException {
        for (int pass = 0; pass < LAST_PASSES; pass++) {
            try {
                WriteBack.Result result = compareAll(writeBack);
                if (result.changes() == 0 && !result.closed().isEmpty()) {
                    reportClosed(result);
                    throw new AdminException(
                            AdminException.FAILED, "both ensembles have the same data, but other ACLs");
                }
                if (result.changes() == 0) {
                    spec.commandLine().getOut().println("Both ensembles have the same persistent znodes.");
                    return;
                }
            } catch (WriteBack.ChangedMeanwhileException e) {
                reportRetry(e);
            }
        }
        throw new AdminException(AdminException.FAILED, "Synod still takes writes. Stop its clients, and try again");
    }

    /** Runs until the process is stopped. Access lists have no events, so a comparison brings their changes. */
    private void follow(WriteBack writeBack, Client synod, ChangedPaths changed) throws InterruptedException {
        long comparedAt = System.nanoTime();
        while (true) {
            try {
                if (changed.takeIncomplete() || System.nanoTime() - comparedAt > COMPARE_EVERY.toNanos()) {
                    synod.call(Call.watchSubtree("/"));
                    reportClosed(compareAll(writeBack));
                    comparedAt = System.nanoTime();
                }
                Set<String> paths = changed.take();
                if (!paths.isEmpty()) {
                    reportClosed(writeBack.equalize(paths));
                }
                TimeUnit.MILLISECONDS.sleep(COLLECT_MILLIS);
            } catch (NotConnectedException | WriteBack.ChangedMeanwhileException e) {
                reportRetry(e);
                changed.markIncomplete();
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
    }
}
