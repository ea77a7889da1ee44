package synod.cli.sessions;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.ShellPaths;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.server.json.Json;

/** Implements {@code ephemerals}, which lists the ephemeral znodes of the session. */
@Command(
        name = "ephemerals",
        description = "Lists the ephemeral znodes of this session.",
        footer = {"", "Examples:", "  ephemerals", "  ephemerals /app     only paths that start with /app"})
public final class EphemeralsVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Path prefix; default: /.")
    private String prefix = "/";

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public EphemeralsVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<String> paths = new ArrayList<>(
                context.client().call(Call.ephemerals(ShellPaths.resolved(context.directory(), prefix))));
        paths.sort(null);
        if (!context.isShell()) {
            context.warn(
                    "this command has a new session, which owns no znodes. For other sessions, see synod sessions");
        }
        if (isJson) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("ephemerals", paths);
            context.out().line(Json.compact(object));
        } else {
            paths.forEach(path -> context.out().line(HumanText.inline(path)));
        }
        return 0;
    }
}
