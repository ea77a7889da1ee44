package synod.cli.znodes;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.AclAdvice;
import synod.cli.client.ShellPaths;
import synod.cli.client.UsageException;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.Call;
import synod.client.ServerError;
import synod.server.json.Json;
import synod.tree.Stat;

/** Implements {@code find}, which lists the znodes of a subtree by their names or their data. */
@Command(
        name = "find",
        description = "Searches a subtree by znode name or data.",
        footer = {
            "",
            "Examples:",
            "  find /app",
            "  find /app --name 'lock-*'",
            "  find / --data 10.0.0.7            reads the data of all znodes"
        })
public final class FindVerb implements Callable<Integer> {
    private final VerbContext context;

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "Subtree to search; default: / or the shell's working znode.")
    private @Nullable String path;

    @Option(
            names = {"-name", "--name"},
            paramLabel = "PATTERN",
            description = "Only znodes whose name matches this pattern, with the wildcards * and ?.")
    private String name = "*";

    @Option(names = "--data", paramLabel = "TEXT", description = "Only znodes whose data contains this text.")
    private String text = "";

    @Option(names = "--json", description = "Prints one JSON object per znode.")
    private boolean isJson;

    public FindVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String root = context.path(path);
        if (name.contains("/")) {
            throw new UsageException("--name is compared with the last name of a path, which has no slash");
        }
        Progress progress = new Progress(context, "znodes");
        TreeWalk walk = new TreeWalk(context.client(), progress, TreeWalk.Order.BY_NAME).skippingUnlistable();
        int unreadableData;
        try (EarlyEnd end = new EarlyEnd(context, walk::earlyEndWarning)) {
            unreadableData = search(walk, root, progress);
            end.cancel();
        }
        return Math.max(
                AclAdvice.reportUnreadable(context, "the data and the children", walk.unreadable() + unreadableData),
                walk.reportUnlisted(context));
    }

    /** Prints the matches. Returns the number of znodes that became unreadable between the listing and the read of their data. */
    private int search(TreeWalk walk, String root, Progress progress) throws InterruptedException {
        Pattern names = pattern(name);
        // One character for each byte lets the search work in binary data too.
        String wanted = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        int[] unreadable = {0};
        Pipeline<String, Call.Data> pipeline = new Pipeline<>(context.client(), (each, reply, refused) -> {
            byte[] data = reply == null ? null : reply.data();
            if (data != null && new String(data, StandardCharsets.ISO_8859_1).contains(wanted)) {
                print(progress, each);
            } else if (refused != null && refused.code() == ServerError.NO_AUTH) {
                unreadable[0]++;
            } else if (refused != null && refused.code() != ServerError.NO_NODE) {
                throw refused;
            }
        });
        walk.run(root, znode -> {
            Stat stat = znode.stat();
            boolean isNamed = names.matcher(ShellPaths.name(znode.path())).matches();
            if (context.out().isClosed()) {
                walk.stop();
            } else if (isNamed && wanted.isEmpty()) {
                print(progress, znode.path());
            } else if (isNamed && stat != null && stat.dataLength() >= wanted.length()) {
                pipeline.send(znode.path(), Call.data(znode.path(), false), stat.dataLength());
            }
        });
        pipeline.finish();
        return unreadable[0];
    }

    private static Pattern pattern(String wildcards) {
        return Pattern.compile(
                wildcards
                        .replaceAll("\\*+", "*")
                        .codePoints()
                        .mapToObj(c -> c == '*' ? ".*" : c == '?' ? "." : Pattern.quote(Character.toString(c)))
                        .collect(Collectors.joining()),
                Pattern.DOTALL);
    }

    private void print(Progress progress, String found) {
        progress.line(isJson ? Json.compact(JsonText.of(found)) : HumanText.inline(found));
    }
}
