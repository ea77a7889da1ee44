package synod.cli.restore;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.client.AclAdvice;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.cli.znodes.Progress;
import synod.kernel.JsonPart;
import synod.server.json.Json;

/** Implements {@code cp} and {@code mv}. The server does the work, as for the HTTP API and the console. */
public abstract sealed class CopyVerb implements Callable<Integer> {
    @Command(
            name = "cp",
            description = "Copies a subtree to a new path.",
            footer = {
                "",
                "It copies data, ACLs, containers and TTLs, but no ephemeral znodes. A large",
                "subtree is copied in pieces, so the copy need not show one moment. It uses the",
                "admin port, and needs the super user or a token with the role operator.",
                "",
                "Examples:",
                "  cp /app/config /app/config-old"
            })
    public static final class Copy extends CopyVerb {
        public Copy(VerbContext context) {
            super(context, "copy", "copied");
        }
    }

    @Command(
            name = "mv",
            description = "Moves or renames a subtree atomically.",
            footer = {
                "",
                "One multi creates the new znodes and deletes the old ones, so versions and",
                "counters begin again. It takes at most 500 znodes and jute.maxbuffer bytes, and",
                "no ephemeral znodes. It uses the admin port, and needs the super user or a",
                "token with the role operator.",
                "",
                "Examples:",
                "  mv /app/config-new /app/settings"
            })
    public static final class Move extends CopyVerb {
        public Move(VerbContext context) {
            super(context, "move", "moved");
        }
    }

    private final VerbContext context;
    private final String operation;

    /** The word for the result, which is also the server's name for the number of znodes. */
    private final String result;

    @Parameters(index = "0", paramLabel = "SOURCE", description = "The root of the subtree.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "TARGET", description = "A new path, whose parent exists.")
    private String target = "";

    @Option(names = "--admin", paramLabel = "HOST:PORT", description = HistoryServers.ADMIN)
    private @Nullable String address;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    private CopyVerb(VerbContext context, String operation, String result) {
        this.context = context;
        this.operation = operation;
        this.result = result;
    }

    @Override
    public Integer call() throws Exception {
        return HistoryServers.report(context, this::run);
    }

    private int run() throws IOException, InterruptedException {
        context.requireNoChroot("the admin port has the paths of the whole ensemble");
        String from = context.path(source);
        String to = context.path(target);
        AdminClient server = AdminLogin.client(context.options(), address);
        Sent sent = sendPieces(server, from, to);
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(from);
            object.put("to", to);
            object.put("znodes", sent.znodes());
            context.out().line(Json.compact(object));
        } else {
            context.out()
                    .line(result + " " + HumanText.inline(from) + " to " + HumanText.inline(to) + ", "
                            + HumanText.count(sent.znodes(), "znode", "znodes"));
        }
        context.out().flush();
        new CopyWarnings(context, server, from, to).check(this instanceof Move);
        return AclAdvice.reportUnreadable(context, "the subtrees", sent.hidden());
    }

    private record Sent(long znodes, int hidden) {}

    private Sent sendPieces(AdminClient server, String from, String to) throws InterruptedException {
        Map<String, String> arguments = new HashMap<>(Map.of("op", operation, "to", to));
        Progress progress = new Progress(context, "znodes");
        long done = 0;
        int hidden = 0;
        boolean isComplete = false;
        try {
            while (!isComplete) {
                JsonPart piece = new HistoryServers.Answer(null, server.slowApi("POST", "tree", from, arguments))
                        .accepted()
                        .fields();
                done += piece.number(result);
                hidden += (int) piece.at("hidden").number(0);
                progress.at(done, -1);
                isComplete = !piece.has("next");
                arguments.put("after", piece.at("next").text());
            }
        } finally {
            progress.end();
            if (!isComplete && done > 0) {
                context.warn(HumanText.inline(to)
                        + " has only a part of the subtree: delete it before you repeat the command");
            }
        }
        if (done == 0) {
            throw new AdminException(
                    AdminException.FAILED, HumanText.inline(from) + " belongs to a session, and cannot be copied");
        }
        return new Sent(done, hidden);
    }
}
