package synod.cli.restore;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.AdminException;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.znodes.EarlyEnd;
import synod.cli.znodes.Progress;

/** Implements {@code export}, which prints a subtree as text. */
@Command(
        name = "export",
        description = "Exports a subtree as JSON lines, for import.",
        footer = {
            "",
            "Each line has a znode's path, data, ACL and next sequence number, sorted by",
            "path, and the kind of a container or TTL znode. Ephemeral znodes are skipped,",
            "and an export of / also skips /zookeeper and /synod (quotas and guards).",
            "",
            "The export shows the subtree at one zxid. It starts again if writes interfere,",
            "and exits with 1 if the subtree stays too busy; then take a backup.",
            "",
            "Examples:",
            "  export /app",
            "  export /app --fuzzy"
        })
public final class ExportVerb implements Callable<Integer> {
    /** The pause before each attempt. The first ones find the busy znodes, and the later ones wait for the end of a burst. */
    private static final List<Integer> PAUSES_MILLIS = List.of(0, 0, 0, 50, 100, 200, 400, 800);

    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Root of the subtree; not /zookeeper.")
    private String path = "";

    @Option(names = "--fuzzy", description = "Accepts concurrent writes, so the export can mix different moments.")
    private boolean isFuzzy;

    public ExportVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws Exception {
        return HistoryServers.report(context, this::run);
    }

    private int run() throws InterruptedException {
        String root = context.path(path);
        if (SubtreeUpdate.isLeftOut(context, root, root)) {
            throw new UsageException(root + " belongs to the servers, so import could not write it: take a backup");
        }
        Progress progress = new Progress(context, "znodes");
        ExportOutput output = new ExportOutput(context, progress);
        boolean hasKinds;
        try (EarlyEnd end = new EarlyEnd(
                        context, () -> output.isPartial() ? "the export is incomplete, and import refuses it" : null);
                output) {
            hasKinds = isFuzzy
                    ? new ExportPass(context, root, null, output::add).run(progress)
                    : exportAtOneZxid(root, progress, output);
            output.finish(hasKinds);
            end.cancel();
        }
        if (output.isEmpty()) {
            context.warn(HumanText.inline(root) + " is ephemeral, so the export is empty");
        } else if (!hasKinds) {
            context.warn(
                    "this server does not report which znodes are containers or have a TTL, so import creates them as"
                            + " persistent znodes. A backup or ZooKeeper's snapshot keeps these kinds");
        }
        return 0;
    }

    /** Returns true if the server has reported the kind of each znode. */
    private boolean exportAtOneZxid(String root, Progress progress, ExportOutput output) throws InterruptedException {
        ZxidCheck check = null;
        for (int pause : PAUSES_MILLIS) {
            Thread.sleep(pause);
            check = new ZxidCheck(context.client(), root, check);
            try (LineSpool spool = new LineSpool()) {
                boolean hasKinds = new ExportPass(context, root, check, spool::add).run(progress);
                if (check.hasPassed()) {
                    spool.forEach(output::add);
                    return hasKinds;
                }
            } catch (UncheckedIOException e) {
                throw new UsageException(
                        "cannot keep the export in a temporary file until it is checked (" + e.getCause()
                                + "): name another directory with SYNOD_OPTS=-Djava.io.tmpdir=DIRECTORY, or use --fuzzy");
            }
        }
        throw new AdminException(
                AdminException.FAILED,
                HumanText.inline(root) + " has changed during each of " + PAUSES_MILLIS.size()
                        + " attempts, so nothing was"
                        + " exported. For a consistent copy, use synod backup save. With --fuzzy, the export accepts"
                        + " concurrent writes, and can mix different moments");
    }
}
