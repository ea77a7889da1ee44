package synod.cli.sessions;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.ClientIdentity;
import synod.server.json.Json;

/** Implements {@code whoami}, which prints the identities of the connection. */
@Command(
        name = "whoami",
        description = "Prints this connection's authenticated identities.",
        footer = {"", "Example:", "  whoami"})
public final class WhoAmIVerb implements Callable<Integer> {
    private final VerbContext context;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean isJson;

    public WhoAmIVerb(VerbContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<ClientIdentity> identities = context.client().call(Call.whoAmI());
        if (isJson) {
            List<Object> all = new ArrayList<>();
            for (ClientIdentity identity : identities) {
                Map<String, @Nullable Object> object = new LinkedHashMap<>();
                object.put("scheme", identity.scheme());
                object.put("user", identity.user());
                all.add(object);
            }
            Map<String, @Nullable Object> whole = new LinkedHashMap<>();
            whole.put("identities", all);
            context.out().line(Json.compact(whole));
        } else {
            identities.forEach(identity -> context.out().line(HumanText.inline(identity.toString())));
        }
        return 0;
    }
}
