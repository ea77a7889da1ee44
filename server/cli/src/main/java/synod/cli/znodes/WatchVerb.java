package synod.cli.znodes;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.Client;
import synod.client.WatchList;

/** Implements {@code watch}, which prints every change of a znode. */
@Command(
        name = "watch",
        description = "Streams a znode's change events, using a persistent watch.",
        footer = {
            "",
            "The watch survives a reconnect, but can miss changes made while disconnected.",
            "",
            "Examples:",
            "  watch /app/config              until Ctrl-C (in the shell: until --remove)",
            "  watch --recursive /app         including all znodes below",
            "  watch --count 1 --json /app/leader",
            "  watch --list                   in the shell: lists the watches",
            "  watch --remove /app            in the shell"
        })
public final class WatchVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "The znode. It does not need to exist yet.")
    private String path = "";

    @Option(
            names = {"-r", "--recursive"},
            description = "Also watches all descendants, without events for child lists.")
    private boolean isRecursive;

    @Option(names = "--count", paramLabel = "N", description = "Exits after N events. Not available in the shell.")
    private long count = Long.MAX_VALUE;

    @Option(names = "--remove", description = "Removes all watches of this session on the znode.")
    private boolean isRemoving;

    @Option(names = "--list", description = "Lists the watches of this session.")
    private boolean isListing;

    @Option(names = "--json", description = "Prints one line of JSON per event.")
    private boolean isJson;

    public WatchVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        if ((isRemoving || isListing) && !context.isShell()) {
            throw new UsageException("--list and --remove work only in the shell");
        }
        if (context.isShell() && (count != Long.MAX_VALUE || isJson)) {
            throw new UsageException("--count and --json do not work in the shell");
        }
        if (count < 1) {
            throw new UsageException("--count must be at least 1");
        }
        if (isListing) {
            list(context.client());
            return 0;
        }
        if (path.isEmpty()) {
            throw new UsageException("PATH is missing");
        }
        String znode = context.path(path);
        Client client = context.client();
        if (isRemoving) {
            client.removeWatches(znode);
            return 0;
        }
        client.call(isRecursive ? Call.watchSubtree(znode) : Call.watch(znode));
        if (context.isShell()) {
            return 0;
        }
        if (context.isTerminal()) {
            context.err().line("watching " + HumanText.inline(znode) + "; press Ctrl-C to stop");
            context.err().flush();
        }
        for (long seen = 0; seen < count && !context.out().isClosed(); seen++) {
            WatchEvents.print(context, context.awaitEvent(), isJson);
        }
        return 0;
    }

    private void list(Client client) {
        for (WatchList list : WatchList.values()) {
            String description = switch (list) {
                case DATA -> "next change of the data";
                case EXISTS -> "creation";
                case CHILDREN -> "next change of the children";
                case PERSISTENT -> "all changes";
                case RECURSIVE -> "all changes, also below";
            };
            for (String each : client.watched(list)) {
                context.out().line(HumanText.inline(each) + "  (" + description + ")");
            }
        }
    }
}
