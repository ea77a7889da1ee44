package synod.cli.znodes;

import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.VerbContext;
import synod.cli.output.JsonText;
import synod.client.Call;
import synod.server.json.Json;

/** Implements {@code sync}, which waits until the server is up to date. */
@Command(
        name = "sync",
        description = "Waits until the connected server has applied all earlier writes.",
        footer = {"", "Examples:", "  sync", "  sync /app"})
public final class SyncVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "Path in the request. It has no effect.")
    private @Nullable String path;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public SyncVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        long zxid = context.client().call(Call.sync(znode));
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(znode);
            object.put("zxid", JsonText.hex(zxid));
            context.out().line(Json.compact(object));
        } else {
            context.out().line("applied all writes up to " + JsonText.hex(zxid));
        }
        return 0;
    }
}
