package synod.cli.locks;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.client.UsageException;
import synod.client.lock.LockClient;
import synod.client.lock.LockList;
import synod.client.lock.LockServiceException;
import synod.client.tls.TlsConfigurationException;

/** Implements {@code synod locks}, which shows the locks in use. */
@Command(
        name = "locks",
        description = "Shows the locks in use, with their holders and queues.",
        mixinStandardHelpOptions = true,
        subcommands = {
            NodeVerbs.ListNodes.class,
            NodeVerbs.GetContent.class,
            NodeVerbs.SetContent.class,
            NodeVerbs.DeleteNodes.class,
            LockAclVerb.class,
            KeysVerb.class,
            UsageVerb.class
        },
        footer = {
            "",
            "If clients wait for each other in a circle, the command names them.",
            "",
            "Exit codes: 0 success, 1 login refused, 2 invalid command line, 3 no answer",
            "from the lock service.",
            "",
            "Examples:",
            "  synod locks",
            "  synod locks --json",
            "  synod locks --graph | dot -Tsvg > locks.svg"
        })
public final class LocksVerb implements Callable<Integer> {
    private static final int REFUSED = 1;
    private static final int USAGE = 2;
    private static final int NO_ANSWER = 3;

    @Mixin
    private LockServers servers = new LockServers();

    @Option(names = "--json", description = "Prints one JSON object per lock.")
    private boolean isJson;

    @Option(names = "--graph", description = "Prints the wait-for graph for Graphviz.")
    private boolean isGraph;

    // Picocli sets it before call().
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (LockClient client = LockClient.connect(servers.settings("locks", null))) {
            LockList list = client.locks();
            if (isGraph) {
                out.print(WaitForGraph.of(list).dot());
            } else if (isJson) {
                LockText.json(list).forEach(out::println);
            } else {
                out.print(LockText.table(list, System.currentTimeMillis()));
                out.print(WaitForGraph.of(list).deadlockText());
            }
            out.flush();
            return 0;
        } catch (IllegalArgumentException | TlsConfigurationException | UsageException e) {
            return fail(USAGE, e);
        } catch (LockServiceException e) {
            return fail(e.reason() == LockServiceException.Reason.NO_LOGIN ? REFUSED : NO_ANSWER, e);
        }
    }

    private int fail(int code, Exception failure) {
        spec.commandLine().getErr().println("synod: " + failure.getMessage());
        return code;
    }
}
