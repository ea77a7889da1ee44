package synod.cli.tx;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.UsageException;
import synod.cli.output.JsonOption;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.registry.BranchDetail;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.Fingerprint;
import synod.registry.GlobalId;
import synod.registry.OpenEpoch;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.Ruling;
import synod.server.api.JsonObject;

/** Implements {@code synod tx list}, {@code show}, {@code resolve}, {@code forget} and {@code relocate}, on the outcome registry. */
final class OutcomeVerbs {
    private static final int REFUSED = 1;
    private static final int NOT_CONNECTED = 3;
    private static final String EXIT_CODES =
            "Exit codes: 0 success, 1 refused or not found, 2 usage error, 3 no connection.";

    private OutcomeVerbs() {}

    /** The connection and the errors of all these commands. */
    abstract static class RealmVerb implements Callable<Integer>, Client.Listener {
        @Parameters(index = "0", paramLabel = "REALM", description = "Realm of the transaction managers.")
        String realm = "";

        @Mixin
        private ConnectionOptions connection = new ConnectionOptions();

        /** Checks the arguments, before the command opens a session. */
        void check() {}

        abstract int run(Client client) throws InterruptedException;

        @Override
        public Integer call() throws InterruptedException {
            try {
                RegistryLimits.checkName("a realm", realm);
                check();
                try (Client client = connection.connect(this)) {
                    return run(client);
                }
            } catch (NotConnectedException e) {
                return fail(NOT_CONNECTED, String.valueOf(e.getMessage()));
            } catch (LoginFailedException e) {
                return fail(REFUSED, String.valueOf(e.getMessage()));
            } catch (ServerErrorException e) {
                return fail(
                        REFUSED,
                        switch (e.code()) {
                            case NO_NODE ->
                                "there is no realm " + realm + ". List the realms with: synod ls "
                                        + RegistryRequest.REALMS;
                            case NO_AUTH ->
                                "no permission on " + e.path()
                                        + ": list and show need r, resolve needs a, forget and relocate both. Log in with --auth";
                            case UNIMPLEMENTED -> "the outcome registry needs Synod servers with synod.protocol=paxos";
                            default -> String.valueOf(e.getMessage());
                        });
            } catch (IllegalArgumentException | UsageException | IOException e) {
                return fail(CommandLine.ExitCode.USAGE, String.valueOf(e.getMessage()));
            }
        }

        RegistryReply send(Client client, RegistryCommand command) throws InterruptedException {
            return client.call(Call.registry(new RegistryRequest(realm, command)));
        }

        RegistryReply pageAfter(Client client, RegistryReply page) throws InterruptedException {
            return send(
                    client, new RegistryCommand.Read(page.entries().getLast().id()));
        }

        @Override
        public void onEvent(Event event) {}

        @Override
        public void onState(Client.State state, String detail) {}
    }

    @Command(
            name = "list",
            description = "Lists a realm's transaction managers, and its decided but unfinished transactions.",
            mixinStandardHelpOptions = true,
            footer = {"", EXIT_CODES, "", "Example:", "  synod tx list bank"})
    static final class ListOutcomes extends RealmVerb {
        @Mixin
        private JsonOption json = new JsonOption();

        @Override
        int run(Client client) throws InterruptedException {
            RegistryReply page = send(client, new RegistryCommand.Read(GlobalId.FIRST));
            for (OpenEpoch epoch : page.epochs()) {
                String session = JsonObject.hex(epoch.session());
                json.print(
                        JsonObject.of("manager", epoch.instance())
                                .with("epoch", epoch.id())
                                .with("session", session),
                        "manager " + epoch.instance() + ": epoch " + epoch.id() + ", session " + session);
            }
            if (page.entries().isEmpty()) {
                json.text().println("no transactions");
            }
            for (; !page.entries().isEmpty(); page = pageAfter(client, page)) {
                for (OutcomeEntry entry : page.entries()) {
                    json.print(
                            json(entry),
                            head(entry)
                                    + entry.branches().stream()
                                            .map(branch -> ", " + branch.resource() + " " + word(branch.state()))
                                            .collect(Collectors.joining()));
                }
            }
            return 0;
        }
    }

    @Command(
            name = "show",
            description = "Shows a transaction's branches, their last responses and the next step.",
            mixinStandardHelpOptions = true,
            footer = {"", EXIT_CODES, "", "Example:", "  synod tx show bank 5f3a9c01d2e4b687-12-345"})
    static final class ShowOutcome extends RealmVerb {
        @Mixin
        private JsonOption json = new JsonOption();

        @Parameters(index = "1", paramLabel = "ID", description = "Transaction id.")
        private String id = "";

        @Override
        void check() {
            GlobalId.parse(id);
        }

        @Override
        int run(Client client) throws InterruptedException {
            GlobalId wanted = GlobalId.parse(id);
            RegistryReply page =
                    send(client, new RegistryCommand.Read(new GlobalId(wanted.epoch(), wanted.sequence() - 1)));
            OutcomeEntry entry = page.entry(wanted);
            if (entry == null) {
                return fail(
                        REFUSED, "transaction " + id + " has no entry: it is finished, aborted, or not decided yet");
            }
            List<String> lines = new ArrayList<>(List.of(head(entry)));
            lines.add("manager: "
                    + page.epochs().stream()
                            .filter(epoch -> epoch.id().equals(wanted.epoch()))
                            .map(OpenEpoch::instance)
                            .findFirst()
                            .orElse("gone; any manager of the realm finishes the transaction"));
            if (!entry.note().isEmpty()) {
                lines.add("operator: " + entry.note());
            }
            Set<String> fingerprints = new TreeSet<>();
            for (BranchRecord branch : entry.branches()) {
                BranchDetail detail = BranchDetail.of(branch);
                detail.fingerprints()
                        .forEach((resource, value) -> fingerprints.add("fingerprint of " + resource + ": " + value));
                String kind = branch.state() == BranchState.PENDING ? "id in the database " : "";
                lines.add("branch " + branch.number() + " at " + branch.resource() + ": " + word(branch.state())
                        + (detail.text().isEmpty() ? "" : " (" + kind + detail.text() + ")"));
            }
            lines.addAll(fingerprints);
            if (entry.branches().stream().anyMatch(branch -> branch.state().isDamage())) {
                lines.add("next: repair the data, then run: synod tx forget " + realm + " " + id + " --reason TEXT");
            } else if (!entry.isFinished()) {
                lines.add(
                        "next: keep a manager running that can reach these resources. Its log has their last answers");
            }
            json.print(json(entry), lines);
            return 0;
        }
    }

    /** A command that changes entries, with the name and the reason of the operator. */
    abstract static class NotedVerb extends RealmVerb {
        @Option(
                names = "--reason",
                required = true,
                paramLabel = "TEXT",
                description = "Reason, which is logged with your user name.")
        private String reason = "";

        String note() {
            return System.getProperty("user.name") + ": " + reason;
        }
    }

    /** A command that changes one entry. */
    abstract static class ChangingVerb extends NotedVerb {
        @Parameters(index = "1", paramLabel = "ID", description = "Transaction id.")
        String id = "";

        @Override
        void check() {
            GlobalId.parse(id);
        }
    }

    @Command(
            name = "resolve",
            description = "Aborts an undecided transaction. A registered outcome never changes.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                EXIT_CODES,
                "",
                "Example:",
                "  synod tx resolve bank 5f3a9c01d2e4b687-12-345 --reason 'holds locks'"
            })
    static final class ResolveOutcome extends ChangingVerb {
        @Override
        int run(Client client) throws InterruptedException {
            Ruling ruling = send(client, new RegistryCommand.Abort(GlobalId.parse(id), note()))
                    .rulings()
                    .get(0);
            if (ruling == Ruling.COMMITTED) {
                return fail(
                        REFUSED,
                        "transaction " + id + " is committed, and stays so. See: synod tx show " + realm + " " + id);
            }
            if (ruling == Ruling.DELEGATED) {
                return fail(
                        REFUSED,
                        "a database without XA decides transaction " + id + ". See: synod tx show " + realm + " " + id);
            }
            if (ruling == Ruling.UNKNOWN) {
                return fail(
                        REFUSED,
                        "this registry has not given the epoch of " + id
                                + ". Check the id, or finish the branches in the databases");
            }
            System.out.println("transaction " + id
                    + " cannot commit any more, unless it has finished already. Its prepared branches will roll back");
            return 0;
        }
    }

    @Command(
            name = "forget",
            description = "Clears a transaction's heuristic outcomes, once you have repaired the data.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                EXIT_CODES,
                "",
                "Example:",
                "  synod tx forget bank 5f3a9c01d2e4b687-12-345 --reason 'booked by hand'"
            })
    static final class ForgetOutcome extends ChangingVerb {
        @Option(
                names = "--gone",
                paramLabel = "RESOURCE",
                description =
                        "Also abandons the branches on a permanently lost resource. If it returns, recovery rolls them back.")
        private String gone = "";

        @Override
        int run(Client client) throws InterruptedException {
            GlobalId wanted = GlobalId.parse(id);
            OutcomeEntry entry = send(
                            client, new RegistryCommand.Read(new GlobalId(wanted.epoch(), wanted.sequence() - 1)))
                    .entry(wanted);
            if (entry == null
                    || entry.branches().stream()
                            .noneMatch(branch -> gone.isEmpty()
                                    ? branch.state().isDamage()
                                    : branch.resource().equals(gone))) {
                return fail(
                        REFUSED,
                        "transaction " + id + " has no " + (gone.isEmpty() ? "heuristic result" : "branch at " + gone)
                                + ". See: synod tx show " + realm + " " + id);
            }
            send(client, new RegistryCommand.Forget(wanted, gone, note()));
            System.out.println("cleared transaction " + id + ". The next recovery pass of a manager finishes it");
            return 0;
        }
    }

    @Command(
            name = "relocate",
            description = "Lets managers finish the transactions of a resource that has moved with all its data.",
            mixinStandardHelpOptions = true,
            footer = {
                "",
                "A manager logs both fingerprints with 'resource mismatch'. Never name the",
                "resource of another deployment: its managers would take branches for finished",
                "that are still prepared.",
                "",
                EXIT_CODES,
                "",
                "Example:",
                "  synod tx relocate bank left --from 9c01d2e4b6875f3a \\",
                "    --to 2e4b6875f3a9c01d --reason 'new host'"
            })
    static final class RelocateResource extends NotedVerb {
        @Parameters(index = "1", paramLabel = "RESOURCE", description = "Name of the resource.")
        private String resource = "";

        @Option(
                names = "--from",
                required = true,
                paramLabel = "FINGERPRINT",
                description = "Fingerprint in the decisions.")
        private String from = "";

        @Option(
                names = "--to",
                required = true,
                paramLabel = "FINGERPRINT",
                description = "Fingerprint that the managers see.")
        private String to = "";

        @Override
        void check() {
            RegistryLimits.checkName("a resource", resource);
            if (new Fingerprint(to).equals(Fingerprint.UNKNOWN)
                    || new Fingerprint(from).text().equals(to)) {
                throw new IllegalArgumentException(
                        "--to needs the new fingerprint, which a manager logs with 'resource mismatch'");
            }
        }

        @Override
        int run(Client client) throws InterruptedException {
            Fingerprint former = new Fingerprint(from);
            int count = 0;
            RegistryReply page = send(client, new RegistryCommand.Read(GlobalId.FIRST));
            try {
                for (; !page.entries().isEmpty(); page = pageAfter(client, page)) {
                    for (OutcomeEntry entry : page.entries()) {
                        if (entry.hasFingerprint(resource, former)) {
                            send(
                                    client,
                                    new RegistryCommand.Relocate(
                                            entry.id(), resource, former, new Fingerprint(to), note()));
                            count++;
                        }
                    }
                }
            } catch (ServerErrorException e) {
                if (e.code() != ServerError.BAD_ARGUMENTS) {
                    throw e;
                }
                return fail(
                        REFUSED,
                        "this command needs Synod 0.5.0 on all servers. Upgrade them, and run: synod upgrade finish");
            }
            if (count == 0) {
                return fail(
                        REFUSED,
                        "no transaction has the fingerprint " + from + " for " + resource + ". See: synod tx list "
                                + realm);
            }
            System.out.println(
                    "relocated " + resource + " in " + count + (count == 1 ? " transaction" : " transactions")
                            + ". The next recovery pass of a manager continues there");
            return 0;
        }
    }

    private static JsonObject json(OutcomeEntry entry) {
        List<JsonObject> branches = entry.branches().stream()
                .map(branch -> JsonObject.of("number", branch.number())
                        .with("resource", branch.resource())
                        .with("state", JsonObject.word(branch.state()))
                        .with("detail", BranchDetail.of(branch).text())
                        .with("fingerprints", BranchDetail.of(branch).fingerprints()))
                .toList();
        return JsonObject.of("id", entry.id())
                .with("outcome", entry.isDelegated() ? "delegated" : entry.isCommitted() ? "committed" : "aborted")
                .with("marker", entry.isDelegated() ? entry.marker() : null)
                .with("timeMillis", entry.timeMillis())
                .with("note", entry.note())
                .with("branches", branches);
    }

    private static String head(OutcomeEntry entry) {
        long seconds = Math.max(0, System.currentTimeMillis() - entry.timeMillis()) / 1000;
        String outcome = entry.isCommitted() ? "committed " : "aborted ";
        return entry.id() + ": "
                + (entry.isDelegated() ? "left to the commit marker at " + entry.marker() + " " : outcome) + seconds
                + " s ago";
    }

    private static String word(BranchState state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static int fail(int code, String message) {
        System.err.println("synod: " + message);
        return code;
    }
}
