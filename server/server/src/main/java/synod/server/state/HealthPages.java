package synod.server.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.Health;
import synod.replica.Capability;
import synod.replica.Status;
import synod.replica.identity.IdentityStatus;
import synod.replica.serving.Obstacle;
import synod.server.http.AdminPage;
import synod.server.http.PageRoute;
import synod.server.http.RouteRole;
import synod.server.json.Json;
import synod.server.loop.Divergence;

/**
 * Pages below {@code /health} for probes and load balancers. They use the published state of the server, so they also
 * answer while the event loop is busy.
 */
public final class HealthPages {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    /** The event loop publishes its state every second. Without a new one for this time, the loop hangs. */
    private static final long HANGING_NANOS = 10_000_000_000L;

    /**
     * Reason for a failed check: a word for programs and a sentence for people.
     *
     * @param state the word of the server's {@link IdentityStatus.State}; empty if it is unknown
     * @param remedy the steps for that state; empty if there are none
     */
    public record Problem(String reason, String text, String state, String remedy) {
        public Problem(String reason, String text) {
            this(reason, text, "", "");
        }

        /** Adds the state. Its remedy is left out if the problem has a cause that the state does not know. */
        Problem in(IdentityStatus status) {
            boolean hasOwnCause =
                    List.of("stopping", "hangs", "disk", "writes-stopped").contains(reason);
            return new Problem(
                    reason,
                    text,
                    status.state().word(),
                    hasOwnCause ? "" : status.remedy().advice());
        }

        /** Returns the state in parentheses after a space, or nothing. */
        public String stateSuffix() {
            return state.isEmpty() ? "" : " (state " + state + ")";
        }
    }

    private static final Problem LOADING = new Problem("loading", "this server has not loaded its data yet");
    private static final Problem HANGS = new Problem("hangs", "the event loop has not turned for 10 seconds");

    private final Supplier<PublishedState> state;
    private final BooleanSupplier waitsForDisk;
    private volatile boolean isStopping;

    public HealthPages(Supplier<PublishedState> state, BooleanSupplier waitsForDisk) {
        this.state = state;
        this.waitsForDisk = waitsForDisk;
    }

    /** Makes the readiness check fail from now on. */
    public void onStopping() {
        isStopping = true;
    }

    /** Returns the pages. */
    public List<PageRoute> all() {
        return pages(
                () -> state.get().members().identity(),
                () -> live(state.get()),
                () -> ready(state.get()),
                () -> started(state.get()),
                () -> quorum(state.get()));
    }

    /** Returns the pages of a process that waits for something before it can start. A restart would not help, so it is alive. */
    public static List<PageRoute> whileWaiting(Supplier<String> subject, Supplier<IdentityStatus> state) {
        Supplier<@Nullable Problem> waiting =
                () -> new Problem("waiting", "this server waits for " + subject.get() + ": see its log");
        return pages(state, () -> null, waiting, waiting, waiting);
    }

    private static List<PageRoute> pages(
            Supplier<IdentityStatus> state,
            Supplier<@Nullable Problem> live,
            Supplier<@Nullable Problem> ready,
            Supplier<@Nullable Problem> started,
            Supplier<@Nullable Problem> quorum) {
        return List.of(
                check(state, "/health/live", "Checks that the process works", live),
                check(state, "/health/ready", "Checks that the server serves all clients", ready),
                check(state, "/ready", "Checks that the server serves all clients", ready),
                check(state, "/health/started", "Checks that the server has loaded its data", started),
                check(state, "/health/quorum", "Checks that the ensemble has a leader", quorum));
    }

    private static PageRoute check(
            Supplier<IdentityStatus> state, String path, String description, Supplier<@Nullable Problem> problem) {
        return new PageRoute(
                path, RouteRole.NONE, description, (accept, authorization) -> page(problem.get(), state.get()));
    }

    private static @Nullable Problem started(PublishedState latest) {
        return latest.status() == null ? LOADING : null;
    }

    private static AdminPage.Text page(@Nullable Problem found, IdentityStatus status) {
        Problem problem = found == null ? null : found.in(status);
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("status", problem == null ? "pass" : "fail");
        if (problem != null) {
            fields.put("reason", problem.reason);
            fields.put("text", problem.text);
            fields.put("state", problem.state);
            fields.put("remedy", problem.remedy);
        }
        return new AdminPage.Text(problem == null ? OK : UNAVAILABLE, "application/json", Json.compact(fields) + "\n");
    }

    /** A server that loads its data is alive, even if the event loop needs long for it. */
    private static @Nullable Problem live(PublishedState latest) {
        boolean hangs = latest.status() != null && System.nanoTime() - latest.nanos() > HANGING_NANOS;
        return hangs ? HANGS : null;
    }

    /** Returns the reason why this server is not ready, or null. */
    @Nullable
    public Problem ready(PublishedState latest) {
        if (isStopping) {
            return new Problem("stopping", "this server was asked to stop");
        }
        if (latest.members().identity().state() == IdentityStatus.State.FOREIGN) {
            return new Problem(
                    "other-ensemble", "the server lines name voters of another ensemble: see the log or synod doctor");
        }
        if (latest.members().isRemoved()) {
            return new Problem(
                    "no-member", "this server was removed, or has not been added yet: see synod member list");
        }
        if (isJoining(latest)) {
            boolean isCopying = latest.members().identity().state() == IdentityStatus.State.CATCHING_UP;
            return new Problem(
                    "joining",
                    isCopying
                            ? "this server copies its initial data"
                            : "this server has no data yet. If it is new, add it with synod member add");
        }
        Status status = latest.status();
        if (status != null
                && !status.serving()
                && (status.report().state().obstacle() == Obstacle.DISK || waitsForDisk.getAsBoolean())) {
            return new Problem("disk", Obstacle.DISK.text() + ": see its log");
        }
        Problem quorum = quorum(latest);
        if (quorum != null || status == null || status.serving()) {
            return quorum;
        }
        IdentityStatus own = latest.members().identity();
        boolean awaitsLevel = own.remedy() == IdentityStatus.Remedy.FINISH_UPGRADE;
        return new Problem(
                "behind", awaitsLevel ? own.reason() : status.report().reason());
    }

    /** Returns true for an empty server without a vote, if most of the other servers in its list vote. */
    private static boolean isJoining(PublishedState latest) {
        Status status = latest.status();
        long voting =
                latest.health().peers().stream().filter(Health.Peer::isVoting).count();
        return status != null && !status.voting() && status.appliedSlot() == 0 && voting > (status.voters() - 1) / 2;
    }

    private static @Nullable Problem quorum(PublishedState latest) {
        Status status = latest.status();
        if (status == null) {
            return LOADING;
        }
        if (live(latest) != null) {
            return HANGS;
        }
        Divergence divergence = latest.divergence();
        if (divergence != null && divergence.lacksQuorum()) {
            return new Problem("diverged", divergence.cause() + ": see the log or synod doctor");
        }
        IdentityStatus own = latest.members().identity();
        if (own.state() == IdentityStatus.State.STUCK || own.remedy() == IdentityStatus.Remedy.RECOVER) {
            return new Problem("no-quorum", "too many voters have lost their data");
        }
        if (latest.health().areWritesStopped()) {
            return new Problem("writes-stopped", "too few voters can write, because disks are full or do not respond");
        }
        if (own.remedy() == IdentityStatus.Remedy.AWAIT_COPIES) {
            return new Problem("no-quorum", "a recovery is under way");
        }
        boolean leads = status.role() == Status.Role.LEADER || status.role() == Status.Role.STANDALONE;
        // A leader gives up only after a timeout, but closed connections show the loss at once.
        // With ZAB, these are the connections for elections, which a leader does not need.
        boolean isCutOff = latest.capabilities().contains(Capability.PEER_REPORTS)
                && latest.servers().groups().isEmpty()
                && 2 * latest.silentVoters().size() >= status.voters();
        if (leads ? status.serving() && !isCutOff : status.leader() != null && !status.readOnly()) {
            return null;
        }
        String silent = latest.silentVoters().stream()
                .map(voter -> Integer.toString(voter.value()))
                .collect(Collectors.joining(", "));
        return new Problem(
                "no-quorum",
                silent.isEmpty()
                        ? "the voters have not elected a leader yet"
                        : latest.silentVoters().size() + " of " + status.voters() + " voters are silent: " + silent);
    }
}
