package synod.cli.backup;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.admin.LossConsent;
import synod.cli.client.Durations;
import synod.cli.output.Table;
import synod.kernel.JsonPart;
import synod.service.mirror.state.ShippingState;

/** Implements {@code synod recover quorum}, which lets a running server start a new timeline with its copy of the data. */
@Command(
        name = "quorum",
        description = "Restores a lost quorum from the data of a running server.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Start empty replacements for the lost voters, and name a surviving server.",
            "Without --apply, the command only prints what may be lost. It refuses while a",
            "quorum works. You need the role admin.",
            "",
            "Exit codes: 0 previewed or recovered, 1 refused, or voters or mirrors are still",
            "missing, 2 invalid command line, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod recover quorum --server db3:2181",
            "  synod recover quorum --server db3:2181 --apply 5f0c91ab"
        })
final class RecoverQuorumVerb implements Callable<Integer> {
    private static final String ROUTE = "recovery";
    private static final int POLL_MILLIS = 500;

    /** There is no other server to try, and clients that reconnect in a loop keep this one busy. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

    private static final String CONSEQUENCES = """
            The lock service grants nothing for 120 s. Mirrors and transaction managers see a new ensemble.
            Each server keeps its present files in synod-aside.
            The change history begins anew. The earlier history and backups stay until you delete them.
            A recently revoked token can become valid again. Check synod token status afterwards.
            """;

    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Mixin
    private LossConsent consent = new LossConsent();

    @Option(
            names = "--wait",
            paramLabel = Durations.LABEL,
            converter = Durations.WholeSeconds.class,
            description = "Time to wait for the new quorum (120s)." + Durations.BARE_SECONDS)
    private int waitSeconds = 120;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try {
            AdminClient client = server.patientClient(REPLY_TIMEOUT);
            JsonPart preview = client.api(ROUTE, Map.of());
            print(preview, out);
            String code = consent.code();
            if (code == null) {
                out.println(
                        "Nothing was changed. To recover, repeat the command with --apply " + preview.shown("consent"));
                if (preview.has("consentWithoutMirrors")) {
                    out.println("If no mirror was promoted and one is gone, use --apply "
                            + preview.shown("consentWithoutMirrors") + " instead, which does not wait for them.");
                }
            } else {
                apply(client, preview, code, out);
            }
            return 0;
        } catch (AdminException e) {
            out.flush();
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private static void print(JsonPart preview, PrintWriter out) {
        String cluster = preview.textOrNull("cluster") == null
                ? "no data"
                : "cluster " + preview.shown("cluster") + ", timeline " + preview.shown("timeline");
        out.printf("Server %s, %s, state %s%n", preview.shown("server"), cluster, preview.shown("state"));
        if (preview.textOrNull("obstacle") != null) {
            throw refusal(preview.shown("obstacle"));
        }
        Table table = new Table("SERVER", "COPY", "LAST SLOT");
        List<String> unreachable = new ArrayList<>();
        for (JsonPart copy : preview.at("copies").list()) {
            table.add(List.of(
                    copy.shown("server"),
                    copy.shown("condition"),
                    copy.number("lastSlot") == 0 ? "-" : copy.shown("lastSlot")));
            if (copy.is("condition", "unreachable")) {
                unreachable.add(copy.shown("server"));
            }
        }
        table.lines().forEach(out::println);
        if (preview.at("copies").list().stream().anyMatch(copy -> copy.is("condition", "contained"))) {
            out.println("A contained copy has no write that the kept copy lacks.");
        }
        out.printf("%nMembers of the new timeline:%n");
        preview.at("members").texts().forEach(line -> out.println("  " + line));
        out.printf(
                "%nWrites that server %s lacks are LOST, even if they were acknowledged. Nobody can tell how many there are.%n",
                preview.shown("server"));
        if (preview.number("highestSlot") > preview.number("keptSlot")) {
            out.printf(
                    "Slots %d to %d follow a gap or damage, and are DROPPED. The offline recovery may save them: see synod recover inspect.%n",
                    preview.number("keptSlot") + 1, preview.number("highestSlot"));
        }
        printSessionsAndZxids(preview, out);
        out.print(CONSEQUENCES);
        out.println();
        List<String> tokens = preview.at("unexplainedMirrorTokens").texts();
        if (!tokens.isEmpty()) {
            out.printf(
                    "WARNING: This data knows no mirror to wait for, but these tokens have the role mirror: %s.%n"
                            + "If a mirror was added while this server was behind, it cannot fence the recovered ensemble.%n"
                            + "Check synod mirror status at each mirror. If one was promoted, do not recover: BOTH SITES WOULD TAKE WRITES.%n%n",
                    String.join(", ", tokens));
        }
        if (preview.has("consentWithoutMirrors")) {
            out.printf(
                    "Clients are served only after these mirrors have connected: %s.%nIf one of them was promoted, it fences this ensemble.%n%n",
                    String.join(", ", preview.at("mirrors").texts()));
            preview.at("mirrors").texts().stream()
                    .filter(ShippingState::isOldSource)
                    .forEach(id -> out.printf(
                            "%s stands for the old source, and never connects. If that site has not taken over again, apply the second code.%n%n",
                            id));
        }
        out.printf(
                "FIRST WIPE OR FENCE %s.%nA quorum of them would go on serving the old timeline.%n%n",
                unreachable.isEmpty()
                        ? "the machines that you have replaced"
                        : "the unreachable servers (" + String.join(", ", unreachable)
                                + ") and the machines that you have replaced");
    }

    private static void printSessionsAndZxids(JsonPart preview, PrintWriter out) {
        boolean isMirror = preview.flag("isWholeMirror");
        out.println(
                isMirror
                        ? "This ensemble is a full mirror, so it keeps the sessions and ephemeral znodes of its source."
                        : "Every session expires, with its ephemeral znodes. Clients need no restart.");
        if (isMirror) {
            out.println("It gets a new id at its source. Afterwards, run synod mirror forget there for the old one.");
        }
        if (!isMirror && !preview.flag("isFenced")) {
            out.println("Zxids and fencing tokens jump ahead, but sequence numbers and versions can repeat.");
            return;
        }
        out.println("This data is read-only, and stays so even if the lost servers had become writable.");
        out.println(
                preview.flag("leapsWhenWritable")
                        ? "Zxids and fencing tokens jump ahead when it becomes writable, but sequence numbers and versions can repeat."
                        : "Run synod upgrade finish before you make it writable, or zxids and fence versions can repeat.");
    }

    private static AdminException refusal(String reason) {
        return new AdminException(AdminException.FAILED, "nothing was changed: " + reason);
    }

    private void apply(AdminClient client, JsonPart preview, String code, PrintWriter out) throws InterruptedException {
        if (!preview.is("consent", code) && !preview.is("consentWithoutMirrors", code)) {
            throw refusal("the code is not that of this preview. Read it, and use --apply " + preview.shown("consent"));
        }
        long timeline = preview.number("timeline");
        boolean awaitedSnapshot = false;
        // The first consent starts the wait for the sessions.
        for (JsonPart answer = consent(client, code, out); answer.has("code"); answer = consent(client, code, out)) {
            if (!answer.has("waitMillis")) {
                throw refusal(answer.shown("error"));
            }
            if (!answer.flag("awaitsSnapshot")) {
                out.printf(
                        "Waiting %d s, until no client relies on its session. Ctrl-C cancels the recovery.%n",
                        answer.number("waitMillis") / 1_000 + 1);
            } else if (!awaitedSnapshot) {
                out.println("Waiting until the server has saved a snapshot. Ctrl-C cancels the recovery.");
            }
            awaitedSnapshot = answer.flag("awaitsSnapshot");
            Thread.sleep(answer.number("waitMillis") + POLL_MILLIS);
        }
        JsonPart recovered = awaitQuorum(client, timeline, out);
        out.printf(
                "Done. Timeline %s has a quorum, %s.%n",
                recovered.shown("timeline"),
                recovered.flag("isFenced")
                        ? "but it is FENCED, so it takes no writes. If a mirror was promoted, follow it with synod mirror add"
                        : "and serves clients");
    }

    private static JsonPart consent(AdminClient client, String code, PrintWriter out) throws InterruptedException {
        try {
            return client.slowApi("POST", ROUTE, "", Map.of("consent", code));
        } catch (AdminException e) {
            if (e.exitCode() == AdminException.FAILED) {
                throw e;
            }
            // The restart can overtake the answer.
            out.println("No answer, so the recovery may have begun: " + e.getMessage());
            return new JsonPart(Map.of());
        }
    }

    private JsonPart awaitQuorum(AdminClient client, long oldTimeline, PrintWriter out) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        RecoveryProgress progress = new RecoveryProgress(out, System.nanoTime());
        String last;
        List<String> awaited = List.of();
        do {
            Thread.sleep(POLL_MILLIS);
            JsonPart now;
            try {
                now = client.api(ROUTE, Map.of());
            } catch (AdminException restarting) {
                last = String.valueOf(restarting.getMessage());
                progress.onNoAnswer(System.nanoTime());
                continue;
            }
            if ((now.is("state", "voting") || now.is("state", "observing")) && now.number("timeline") > oldTimeline) {
                List<String> missing = now.at("awaitedMirrors").texts();
                if (missing.isEmpty() || now.flag("isFenced")) {
                    return now;
                }
                if (!missing.equals(awaited)) {
                    out.printf(
                            "The new timeline has a quorum. Waiting for these mirrors to connect: %s. Ctrl-C leaves the servers waiting.%n",
                            String.join(", ", missing));
                }
                awaited = missing;
            }
            if (now.textOrNull("lastFailure") != null && !now.is("state", "loading")) {
                throw new AdminException(AdminException.FAILED, "the recovery has failed: " + now.shown("lastFailure"));
            }
            last = now.shown("reason");
            if (awaited.isEmpty()) {
                progress.onState(now.shown("state"), last, System.nanoTime());
            }
        } while (System.nanoTime() - deadline < 0);
        if (!awaited.isEmpty()) {
            throw new AdminException(
                    AdminException.FAILED,
                    "the new timeline has a quorum, but serves no clients until these mirrors connect: "
                            + String.join(", ", awaited)
                            + ". For the next steps, run synod mirror status");
        }
        throw new AdminException(
                AdminException.FAILED, "no new timeline has a quorum yet: " + last + ". Watch synod status");
    }
}
