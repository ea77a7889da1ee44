package synod.cli.restore;

import java.io.IOException;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.admin.Consent;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.znodes.Progress;
import synod.kernel.JsonPart;

/** Asks the servers of an ensemble for their history. Each has its own, so another one can reach further back. */
final class HistoryServers {
    /** Help for the option {@code --admin}. */
    static final String ADMIN =
            "Admin port of any server. Default: SYNOD_ADMIN, or discovered from the first reachable --server.";

    private static final Set<String> CODES_OF_ONE_SERVER =
            Set.of("too_early", "too_late", "no_change", "busy", "unavailable");
    private static final int PROGRESS_MILLIS = 100;
    private static final int CANCEL_SECONDS = 5;
    private static final Map<String, String> CANCEL = Map.of("cancel", "true");
    private static final Map<String, String> PROGRESS = Map.of("progress", "true");

    private static final String CANCELLED = " is cancelled, and stops before its next write. Repeat its command for the"
            + " rest, or undo its line in synod history";

    /** The newest changes matter more than the oldest ones. */
    private static final Comparator<Answer> BEST_FIRST = Comparator.comparing(Answer::isRefused)
            .thenComparing(Answer::isOff)
            .thenComparing(Answer::isBehind)
            .thenComparingLong(Answer::sinceMillis);

    private final VerbContext context;
    private final AdminClient client;
    private final String route;
    private final String path;

    /**
     * The answer of a server.
     *
     * @param member its number; null for the server that the command is connected to
     */
    record Answer(@Nullable String member, JsonPart fields) {
        boolean isRefused() {
            return fields.has("code");
        }

        boolean isBehind() {
            return fields.flag("isBehind");
        }

        long sinceMillis() {
            return fields.at("sinceMillis").number(Long.MAX_VALUE);
        }

        boolean isOff() {
            return fields.is("limitedBy", "off");
        }

        /** Returns the sentence that says how far the history reaches. */
        String reach() {
            String whose = member == null ? "the history" : "the history of server " + member;
            if (isOff()) {
                return "there is no history, because " + fields.shown("reason");
            }
            return sinceMillis() == Long.MAX_VALUE
                    ? whose + " is empty"
                    : whose + " reaches back to " + HumanText.time(sinceMillis(), ZoneId.systemDefault()) + limit();
        }

        private String limit() {
            return !isRefused() && !fields.is("limitedBy", "start") ? "; " + fields.shown("reason") : "";
        }

        /** Returns true if this server has written nothing, and another one can do better. */
        boolean isOfOneServer() {
            return CODES_OF_ONE_SERVER.contains(fields.shown("code")) && !fields.has("done");
        }

        /** Returns this answer unless it is a refusal. */
        Answer accepted() {
            if (isRefused()) {
                throw new AdminException(
                        fields.is("code", "bad_argument") ? AdminException.USAGE : AdminException.FAILED,
                        fields.shown("error")
                                + ((fields.is("code", "too_early") || fields.is("code", "no_change")) && !isOff()
                                        ? ". At most, " + reach()
                                        : ""));
            }
            return this;
        }
    }

    HistoryServers(VerbContext context, @Nullable String address, String route, String path) throws IOException {
        context.requireNoChroot("the history has the paths of the whole ensemble");
        this.context = context;
        this.client = AdminLogin.client(context.options(), address);
        this.route = route;
        this.path = path;
    }

    /** Runs a verb, and reports a failure of the admin port. Returns the exit code. */
    static int report(VerbContext context, Callable<Integer> verb) throws Exception {
        try {
            return verb.call();
        } catch (AdminException e) {
            context.out().flush();
            context.err().line("synod: " + e.getMessage());
            return e.exitCode();
        }
    }

    Answer send(String method, @Nullable String member, Map<String, String> arguments) throws InterruptedException {
        return send(method, route, member, arguments);
    }

    private Answer send(String method, String to, @Nullable String member, Map<String, String> arguments)
            throws InterruptedException {
        Map<String, String> all = new HashMap<>(arguments);
        if (member != null) {
            all.put("member", member);
        }
        return new Answer(member, client.slowApi(method, to, path, all));
    }

    /**
     * Previews a restore or an undo, or applies it, on a server whose history is long enough.
     *
     * @param needsLongest true to use the server with the longest history
     */
    Answer previewOrApply(Consent consent, Map<String, String> arguments, boolean needsLongest)
            throws InterruptedException {
        if (consent.isGiven() && !needsLongest) {
            Answer own = apply(null, arguments);
            if (!own.isOfOneServer()) {
                return own;
            }
        }
        Answer preview = best(arguments, fields -> !needsLongest || fields.is("limitedBy", "start"));
        return consent.isGiven() && !preview.isRefused() ? apply(preview.member, arguments) : preview;
    }

    /** Applies a restore or an undo, and shows its progress on a terminal. */
    Answer apply(@Nullable String member, Map<String, String> arguments) throws InterruptedException {
        // A wrong address or TLS option fails here, before any write. So a later failure means that the server is lost.
        send("GET", "restore", member, PROGRESS);
        Progress progress = new Progress(context, "changes");
        // The server does the work, so it must learn of Ctrl-C. That ends a single command, and interrupts one of the
        // shell.
        AtomicBoolean isWaiting = new AtomicBoolean(true);
        Runnable onCtrlC = () -> {
            if (isWaiting.getAndSet(false)) {
                progress.end();
                context.err().line("synod: " + cancelOwn(member));
                context.err().flush();
            }
        };
        Runtime.getRuntime().addShutdownHook(new Thread(onCtrlC, "synod-restore-note"));
        try {
            return applyWith(progress, member, arguments);
        } catch (InterruptedException e) {
            onCtrlC.run();
            throw e;
        } finally {
            isWaiting.set(false);
        }
    }

    /** Returns the result for the user. It does not wait long, because Ctrl-C must also work if the server hangs. */
    private String cancelOwn(@Nullable String member) {
        String problem;
        try {
            JsonPart answer = inBackground(() -> send("POST", "restore", member, CANCEL))
                    .get(CANCEL_SECONDS, TimeUnit.SECONDS)
                    .fields;
            if (answer.at("cancelled").number(0) > 0) {
                return "the " + route + CANCELLED;
            }
            problem = answer.has("code") ? answer.shown("error") : "it is not running";
        } catch (ExecutionException e) {
            problem = String.valueOf(e.getCause() == null ? e : e.getCause().getMessage());
        } catch (TimeoutException e) {
            problem = "no answer within " + CANCEL_SECONDS + " s";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "the wait was interrupted";
        }
        return "the server has not cancelled the " + route + " (" + problem
                + "). See synod history for its changes, and restore --cancel";
    }

    /** Cancels the restores and undos of the path on all members. Returns the exit code. */
    int cancelAll() throws InterruptedException {
        JsonPart first = send("POST", "restore", null, CANCEL).accepted().fields;
        long cancelled = first.number("cancelled");
        for (String member : first.at("others").texts()) {
            Answer other = askOther("POST", member, CANCEL);
            if (other.isRefused()) {
                context.warn("server " + member + " was not asked: " + other.fields.shown("error"));
            }
            cancelled += other.fields.at("cancelled").number(0);
        }
        String subject = "restore or undo of " + HumanText.inline(path);
        context.err()
                .line("synod: "
                        + (cancelled == 0
                                ? "no " + subject + " is running that you may cancel"
                                : "the " + subject + CANCELLED));
        return cancelled == 0 ? AdminException.FAILED : 0;
    }

    /** Turns each failure into a refusal. */
    private Answer askOther(String method, String member, Map<String, String> arguments) throws InterruptedException {
        try {
            return send(method, member, arguments);
        } catch (AdminException e) {
            return new Answer(
                    member, new JsonPart(Map.of("code", "unavailable", "error", String.valueOf(e.getMessage()))));
        }
    }

    private static FutureTask<Answer> inBackground(Callable<Answer> request) {
        FutureTask<Answer> answer = new FutureTask<>(request);
        Thread thread = new Thread(answer, "restore");
        thread.setDaemon(true);
        thread.start();
        return answer;
    }

    private Answer applyWith(Progress progress, @Nullable String member, Map<String, String> arguments)
            throws InterruptedException {
        FutureTask<Answer> answer = inBackground(() -> send("POST", member, arguments));
        JsonPart known = new JsonPart(Map.of());
        try {
            while (true) {
                try {
                    Answer result = answer.get(PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
                    if (result.fields.is("code", "unreachable")) {
                        throw lost("server " + member, known);
                    }
                    return result;
                } catch (TimeoutException running) {
                    known = askProgress(member, known);
                    progress.at(known.at("done").number(0), known.at("total").number(-1));
                }
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AdminException failure && failure.exitCode() == AdminException.NOT_CONNECTED) {
                throw lost("the server", known);
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } finally {
            progress.end();
        }
    }

    private JsonPart askProgress(@Nullable String member, JsonPart known) throws InterruptedException {
        try {
            JsonPart now = send("GET", "restore", member, PROGRESS).fields;
            return now.has("done") ? now : known;
        } catch (AdminException e) {
            // The restore continues, and its own answer reports a server that is gone.
            return known;
        }
    }

    private AdminException lost(String server, JsonPart known) {
        long done = known.at("done").number(0);
        String made = done == 0
                ? "Some of its changes may have been made"
                : "At least " + HumanText.count(done) + " of " + HumanText.count(known.number("total"))
                        + " changes were made";
        return new AdminException(
                AdminException.NOT_CONNECTED,
                "lost the connection to " + server + " during the " + route + ". " + made
                        + ": synod history shows them. To finish, repeat the command on a running server");
    }

    /** Asks one server after the other until an answer is enough. Otherwise returns the best one. */
    Answer best(Map<String, String> arguments, Predicate<JsonPart> isEnough) throws InterruptedException {
        Answer best = send("GET", null, arguments);
        if (isFinal(best, isEnough)) {
            return best;
        }
        for (String member : best.fields.at("others").texts()) {
            Answer other = askOther("GET", member, arguments);
            if (other.isRefused()
                    && !Set.of("too_early", "no_node", "no_change").contains(other.fields.shown("code"))) {
                context.err().line("synod: no history from server " + member + ": " + other.fields.shown("error"));
            } else if (isFinal(other, isEnough)) {
                return other;
            } else if (BEST_FIRST.compare(other, best) < 0) {
                best = other;
            }
        }
        if (best.isBehind()) {
            context.err()
                    .line("synod: warning: " + (best.member == null ? "this server" : "server " + best.member)
                            + " does not serve clients now, so its history can lack the newest changes");
        }
        return best;
    }

    private static boolean isFinal(Answer answer, Predicate<JsonPart> isEnough) {
        if (answer.isBehind() || answer.isOff()) {
            return false;
        }
        return answer.isRefused()
                ? !CODES_OF_ONE_SERVER.contains(answer.fields.shown("code"))
                : isEnough.test(answer.fields);
    }
}
