package synod.cli.znodes;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.client.ShellPaths;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.server.json.Json;

/** Implements {@code create}, which creates a znode. */
@Command(
        name = "create",
        description = "Creates a znode and prints its path.",
        footer = {
            "",
            "Examples:",
            "  create /app",
            "  create --parents /app/eu/config 'threads=4'",
            "  create -s /app/queue/job- 'first'          appends a sequence number",
            "  create -e --hold /app/alive                exists until Ctrl-C",
            "  create --ttl 60000 /app/note               expires after 60 s without a write",
            "  create --acl auth::all --acl world:anyone:r /app/mine"
        })
public final class CreateVerb implements Callable<Integer> {
    private final VerbContext context;

    @Mixin
    private WriteArguments payload = new WriteArguments();

    @Mixin
    private ZnodeOptions kind = new ZnodeOptions();

    @Option(names = "--parents", description = "Creates missing parents as empty persistent znodes with the same ACL.")
    private boolean isWithParents;

    @Option(names = "--hold", description = "Keeps the session and its ephemeral znode alive until Ctrl-C.")
    private boolean isHeld;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public CreateVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        CreateOptions options = kind.options();
        List<AccessRule> given = kind.acl();
        String typed = ShellPaths.resolved(context.directory(), payload.path());
        String znode = options.isSequential() ? ShellPaths.checkedPrefix(typed) : ShellPaths.checked(typed);
        byte[] data = payload.read(context);
        ZnodeOptions.warnOfPasswords(context, given);
        if (isHeld && !options.isEphemeral()) {
            context.warn("--hold has no effect without --ephemeral, so the znode stays after this command");
        }
        Client client = context.client();
        List<AccessRule> acl = new DefaultAcls(context).choose(znode, kind);
        if (isWithParents) {
            createParents(client, znode, acl);
        }
        Call.Created created = WriteArguments.send(client, Call.create(znode, data, acl, options), data);
        if (isJson) {
            Map<String, @Nullable Object> object = JsonText.of(created.path());
            object.put("stat", JsonText.stat(created.stat()));
            context.out().line(Json.compact(object));
        } else {
            context.out().line(HumanText.inline(created.path()));
        }
        context.out().flush();
        if (options.isEphemeral() && !context.isShell()) {
            afterEphemeral();
        }
        return 0;
    }

    private void afterEphemeral() throws InterruptedException {
        if (!isHeld) {
            context.err()
                    .line("synod: the znode is ephemeral and ends with this command; --hold keeps it until Ctrl-C");
            return;
        }
        while (true) {
            // There is no watch, so this throws when the session ends.
            context.awaitEvent();
        }
    }

    private static void createParents(Client client, String znode, List<AccessRule> acl) throws InterruptedException {
        Pipeline<String, Call.Created> pipeline = new Pipeline<>(client, (ancestor, created, refused) -> {
            if (refused != null && refused.code() != ServerError.NODE_EXISTS) {
                throw refused;
            }
        });
        for (String ancestor : missingAncestors(client, znode)) {
            pipeline.send(ancestor, Call.create(ancestor, null, acl, CreateOptions.PERSISTENT));
        }
        pipeline.finish();
    }

    /** A server checks the ACL before the existence, so a create of an existing ancestor could be refused. */
    private static List<String> missingAncestors(Client client, String znode) throws InterruptedException {
        List<String> ancestors = ShellPaths.ancestors(znode);
        int existing = ancestors.size();
        while (existing > 0 && isMissing(client, ancestors.get(existing - 1))) {
            existing--;
        }
        return ancestors.subList(existing, ancestors.size());
    }

    private static boolean isMissing(Client client, String path) throws InterruptedException {
        try {
            client.call(Call.exists(path));
            return false;
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.NO_NODE && e.code() != ServerError.NO_AUTH) {
                throw e;
            }
            return e.code() == ServerError.NO_NODE;
        }
    }
}
