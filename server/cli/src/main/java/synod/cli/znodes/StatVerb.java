package synod.cli.znodes;

import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.cli.output.Printer;
import synod.client.Call;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.json.Json;
import synod.tree.Stat;

/** Implements {@code stat}, which prints versions, times and sizes of a znode. */
@Command(
        name = "stat",
        description = "Prints versions, times and sizes of a znode.",
        footer = {
            "",
            "Examples:",
            "  stat /app/config",
            "  stat --watch /app/leader      waits until it is created, changed or deleted",
            "  stat --json /app/config"
        })
public final class StatVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Znode path.")
    private String path = "";

    @Option(
            names = {"-w", "--watch"},
            description = "Sets a watch, even if the znode does not exist yet.")
    private boolean isWatching;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public StatVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        Printer out = context.out();
        try {
            Stat stat = context.client().call(isWatching ? Call.exists(znode).watched() : Call.exists(znode));
            if (isJson) {
                Map<String, @Nullable Object> object = JsonText.of(znode);
                object.put("stat", JsonText.stat(stat));
                out.line(Json.compact(object));
            } else {
                out.text(HumanText.stat(stat, ZoneId.systemDefault()));
            }
        } catch (ServerErrorException e) {
            if (!isWatching || e.code() != ServerError.NO_NODE) {
                throw e;
            }
            context.err().line("there is no " + HumanText.inline(znode) + " yet");
            context.err().flush();
        }
        WatchEvents.finish(context, isWatching, isJson);
        return 0;
    }
}
