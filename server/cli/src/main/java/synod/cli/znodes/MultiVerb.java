package synod.cli.znodes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.MultiRefusedException;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Call;
import synod.client.ServerErrorException;
import synod.client.internal.text.TypedText;
import synod.server.json.Json;
import synod.tree.Stat;

/** Implements {@code multi}, which executes several writes as one transaction. */
@Command(
        name = "multi",
        description = "Executes several operations as one atomic transaction.",
        footer = {
            "",
            "Operations, one per line; # starts a comment:",
            "  create [-e] [-s] [-c] [--ttl MILLIS] [--acl SCHEME:ID:PERMISSIONS]",
            "      PATH [DATA]",
            "  set [--version N] PATH DATA",
            "  delete [--version N] PATH",
            "  check --version N PATH",
            "",
            "Examples:",
            "  multi 'check --version 3 /app/config' 'set /app/config x' 'delete /app/old'",
            "  multi --file changes.txt",
            "  synod multi - < changes.txt"
        })
public final class MultiVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(paramLabel = "OPERATION", arity = "0..*", description = "Operation in quotes; - reads standard input.")
    private List<String> given = new ArrayList<>();

    @Option(names = "--file", paramLabel = "FILE", description = "File with the operations; - is standard input.")
    private @Nullable String file;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public MultiVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<MultiScript.Operation> operations = MultiScript.parse(
                lines(), context.directory(), warning -> context.err().line("warning: " + warning));
        if (operations.isEmpty()) {
            throw new UsageException("there are no operations; multi --help describes them");
        }
        List<Call.Result> results = execute(operations);
        if (!context.isShell() && operations.stream().anyMatch(MultiScript.Operation::isEphemeral)) {
            context.warn("the ephemeral znodes end with this command; synod shell keeps them until it ends");
        }
        if (isJson) {
            context.out().line(json(operations, results));
        } else {
            for (int i = 0; i < operations.size(); i++) {
                context.out().line(line(operations.get(i), results.get(i)));
            }
        }
        return 0;
    }

    private List<String> lines() throws IOException {
        String source = file;
        boolean isInput = given.equals(List.of("-")) || "-".equals(source);
        if (source != null && !given.isEmpty()) {
            throw new UsageException("use OPERATION or --file, not both");
        }
        if (isInput) {
            return text("the standard input", context.standardInput());
        }
        return source == null ? given : text(source, WriteArguments.readFile(source));
    }

    private static List<String> text(String name, byte[] bytes) throws IOException {
        return TypedText.decode(name, bytes).lines().toList();
    }

    private List<Call.Result> execute(List<MultiScript.Operation> operations) throws InterruptedException {
        List<Call<?>> calls = new ArrayList<>();
        DefaultAcls acls = new DefaultAcls(context);
        for (MultiScript.Operation operation : operations) {
            calls.add(operation.call(acls));
        }
        try {
            return context.client().call(Call.multi(calls));
        } catch (ServerErrorException e) {
            MultiScript.Operation at = operations.get(e.operationIndex().orElseThrow(() -> e));
            // The message names the line, so it needs no index.
            throw new MultiRefusedException(
                    at.line(), at.words().get(0), new ServerErrorException(e.number(), e.path()));
        }
    }

    private static String line(MultiScript.Operation operation, Call.Result result) {
        Stat stat = result.stat();
        String version = stat == null || operation.words().get(0).equals("create") ? "" : ", version " + stat.version();
        return operation.words().get(0) + " " + HumanText.inline(result.path()) + version;
    }

    private static String json(List<MultiScript.Operation> operations, List<Call.Result> results) {
        List<Map<String, @Nullable Object>> all = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            MultiScript.Operation operation = operations.get(i);
            Call.Result result = results.get(i);
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            object.put("line", operation.line());
            object.put("operation", operation.words().get(0));
            object.put("path", result.path());
            Stat stat = result.stat();
            object.put("stat", stat == null ? null : JsonText.stat(stat));
            all.add(object);
        }
        Map<String, @Nullable Object> whole = new LinkedHashMap<>();
        whole.put("results", all);
        return Json.compact(whole);
    }
}
