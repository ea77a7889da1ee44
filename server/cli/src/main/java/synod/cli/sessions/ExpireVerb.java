package synod.cli.sessions;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.admin.Consent;
import synod.cli.client.ChrootPaths;
import synod.cli.output.HumanText;
import synod.cli.output.JsonOption;
import synod.kernel.JsonPart;
import synod.server.api.JsonObject;

/** Implements {@code synod expire}, which takes a session of either service from its client. */
@Command(
        name = "expire",
        description = "Expires a stuck client's session, which releases its locks.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "The client is disconnected immediately. The command then waits out the session",
            "timeout or lease, because the client may rely on its ephemeral znodes and locks",
            "until then. It needs an admin token. Find the session id with synod locks.",
            "With a chroot, all ephemeral znodes of the session must be below it.",
            "",
            "Exit codes: 0 the session has ended, 1 refused, or it has not ended yet,",
            "2 invalid command line, 3 no answer from the server.",
            "",
            "Examples:",
            "  synod expire 0x7e4e2a1b00000003",
            "  synod expire 7 --apply"
        })
public final class ExpireVerb implements Callable<Integer> {
    private static final String ROUTE = "revocation";
    private static final int POLL_MILLIS = 200;

    /** The longest lease of the lock service, and some time for a change of the leader. */
    private static final long SPARE_MILLIS = 70_000;

    // Picocli sets it before call() is called.
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions server = new AdminOptions();

    @Mixin
    private Consent consent = new Consent();

    @Mixin
    private JsonOption json = new JsonOption();

    @Parameters(
            paramLabel = "ID",
            description = "Session id: hexadecimal with 0x for ZooKeeper clients, decimal for the lock service.")
    private String id = "";

    @Override
    public Integer call() throws InterruptedException {
        if (!id.matches("0x[0-9a-fA-F]{1,16}|[0-9]{1,18}")) {
            throw new ParameterException(
                    spec.commandLine(), "a session looks like 0x7e4e2a1b00000003, or like 7 for the lock service");
        }
        try {
            end(server.client(), json.text());
            return 0;
        } catch (AdminException e) {
            spec.commandLine().getErr().println("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    private void end(AdminClient client, PrintWriter out) throws InterruptedException {
        JsonPart session = client.api(ROUTE + "/" + id, Map.of());
        boolean isOfLocks = session.is("service", "locks");
        if (session.is("state", "gone")) {
            throw failure(
                    isOfLocks
                            ? "the lock service has no session " + id
                                    + ". A session of ZooKeeper's protocol begins with 0x"
                            : "the ensemble has no session " + id
                                    + ": it has ended, or it is a local one, which holds no lock");
        }
        if (session.has("refusal")) {
            throw failure(session.shown("refusal"));
        }
        List<String> paths = pathsInChroot(session, isOfLocks);
        preview(session, isOfLocks, paths, out);
        JsonObject result = JsonObject.of("session", id)
                .with("service", session.shown("service"))
                .with("timeoutMillis", session.number("timeoutMillis"))
                .with("lockDelayMillis", session.numberOrNull("lockDelayMillis"))
                .with("paths", paths)
                .with("totalPaths", session.numberOrNull("numPaths"));
        if (!consent.ask(out)) {
            json.print(result.with("ended", false));
            return;
        }
        JsonPart answer = client.slowApi("POST", ROUTE, "/" + id, Map.of());
        if (answer.has("code") && !answer.is("code", "no_session")) {
            throw failure(answer.shown("error"));
        }
        out.println("The client cannot continue the session. Waiting for its end.");
        out.flush();
        awaitEnd(client, 3 * session.number("timeoutMillis") + SPARE_MILLIS);
        json.print(result.with("ended", true), "Session " + id + " has ended.");
        printLockDelay(session, out);
    }

    /** A session does not tell its chroot. Only its ephemeral znodes can show that it belongs to the user's application. */
    private List<String> pathsInChroot(JsonPart session, boolean isOfLocks) {
        ChrootPaths chroot = new ChrootPaths(server.ensemble().chroot());
        List<String> paths = session.at("paths").texts();
        boolean isInside = !isOfLocks
                && !paths.isEmpty()
                && paths.size() == session.number("numPaths")
                && paths.stream().allMatch(chroot::contains);
        String refusal = server.ensemble().chrootRefusal("ending it");
        if (refusal != null && !isInside) {
            throw failure("session " + id + " may belong to another application, so " + refusal);
        }
        return paths.stream().map(chroot::toUser).toList();
    }

    private void preview(JsonPart session, boolean isOfLocks, List<String> paths, PrintWriter out) {
        String label = session.has("label") ? " (" + HumanText.inline(session.shown("label")) + ")" : "";
        out.println("Session " + id + label + " ends after its " + (isOfLocks ? "lease" : "timeout") + " of "
                + HumanText.duration(session.number("timeoutMillis")) + ".");
        printLockDelay(session, out);
        long count = session.number("numPaths");
        if (session.has("numPaths")) {
            out.println((isOfLocks ? "Locks that it holds or wants: " : "Ephemeral znodes that are then deleted: ")
                    + count);
        }
        paths.forEach(path -> out.println("  " + HumanText.inline(path)));
        if (!paths.isEmpty() && count > paths.size()) {
            out.println("  and " + (count - paths.size()) + " more");
        }
        out.println("This does not stop the client's process. If it still works, stop it first.");
    }

    private static void printLockDelay(JsonPart session, PrintWriter out) {
        long millis = session.at("lockDelayMillis").number(0);
        if (millis > 0) {
            out.println(
                    "Its locks are free only after a further lock delay of up to " + HumanText.duration(millis) + ".");
        }
    }

    private void awaitEnd(AdminClient client, long millis) throws InterruptedException {
        long start = System.nanoTime();
        while (!client.api(ROUTE + "/" + id, Map.of("paths", "false")).is("state", "gone")) {
            if (System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(millis)) {
                throw failure(
                        "the session has not ended yet. Its time stands still without a leader: see synod status");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static AdminException failure(String message) {
        return new AdminException(AdminException.FAILED, message);
    }
}
