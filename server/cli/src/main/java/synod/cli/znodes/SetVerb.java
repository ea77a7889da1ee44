package synod.cli.znodes;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Call;
import synod.server.json.Json;
import synod.tree.Stat;

/** Implements {@code set}, which replaces the data of a znode. */
@Command(
        name = "set",
        description = "Replaces the data of a znode.",
        footer = {
            "",
            "Examples:",
            "  set /app/config 'threads=8'",
            "  set --version 3 /app/config 'threads=8'     only if the data has this version",
            "  set --file app.yaml /app/config",
            "  date | synod set /app/started -"
        })
public final class SetVerb implements Callable<Integer> {
    private final VerbContext context;

    @Mixin
    private WriteArguments payload = new WriteArguments();

    @Option(names = "--version", paramLabel = "N", description = "Expected data version; fails on a mismatch.")
    private int version = -1;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public SetVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        String znode = context.path(payload.path());
        byte[] data = payload.read(context);
        if (data == null) {
            throw new UsageException("DATA is missing: give DATA, --file FILE, or - for standard input");
        }
        Stat stat = WriteArguments.send(context.client(), Call.set(znode, data, version), data);
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(znode);
            object.put("stat", JsonText.stat(stat));
            context.out().line(Json.compact(object));
        } else {
            context.out()
                    .line("set " + HumanText.inline(znode) + ": " + HumanText.size(stat.dataLength()) + ", version "
                            + stat.version());
        }
        return 0;
    }
}
