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
import synod.server.json.Json;

/** Implements {@code get}, which prints the data of a znode. */
@Command(
        name = "get",
        description = "Prints a znode's data. Output to a pipe or file is the raw bytes.",
        footer = {
            "",
            "Examples:",
            "  get /app/config",
            "  get --stat /app/config",
            "  get --watch /app/config      waits for the next change (not in the shell)",
            "  get --json /app/config"
        })
public final class GetVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "PATH", description = "Znode path.")
    private String path = "";

    @Option(
            names = {"-s", "--stat"},
            description = "Also prints the Stat: versions, times and sizes.")
    private boolean hasStat;

    @Option(
            names = {"-w", "--watch"},
            description = "Sets a watch, which reports the next change.")
    private boolean isWatching;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public GetVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String znode = context.path(path);
        Call.Data data = context.client().call(Call.data(znode, isWatching));
        Printer out = context.out();
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(znode);
            JsonText.putData(object, data.data());
            object.put("stat", JsonText.stat(data.stat()));
            out.line(Json.compact(object));
        } else {
            print(data.data());
            if (hasStat) {
                out.text(HumanText.stat(data.stat(), ZoneId.systemDefault()));
            }
        }
        WatchEvents.finish(context, isWatching, isJson);
        return 0;
    }

    private void print(byte @Nullable [] data) {
        Printer out = context.out();
        byte[] bytes = data == null ? new byte[0] : data;
        if (!context.isTerminal() && !context.isShell()) {
            out.bytes(bytes);
            if (hasStat || isWatching) {
                endLine(bytes);
            }
        } else if (data == null) {
            context.err().line("(no data)");
            context.err().flush();
        } else if (context.isTerminal()) {
            String text = HumanText.forTerminal(bytes);
            out.text(text.endsWith("\n") || text.isEmpty() ? text : text + "\n");
        } else {
            out.bytes(bytes);
            endLine(bytes);
        }
    }

    private void endLine(byte[] bytes) {
        if (bytes.length == 0 || bytes[bytes.length - 1] != '\n') {
            context.out().text("\n");
        }
    }
}
