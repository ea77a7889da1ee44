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

/** Implements {@code count}, which counts the znodes below a znode. */
@Command(
        name = "count",
        description = "Counts a znode's descendants.",
        footer = {"", "Examples:", "  count /", "  count /app"})
public final class CountVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "Znode path; default: / or the shell's working znode.")
    private @Nullable String path;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public CountVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        int count = context.client().call(Call.count(znode));
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(znode);
            object.put("descendants", count);
            context.out().line(Json.compact(object));
        } else {
            // No thousands separators, because scripts read the number.
            context.out().line(Integer.toString(count));
        }
        return 0;
    }
}
