package synod.server.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.Freshness;
import synod.replica.Node;
import synod.service.zookeeper.clients.SessionLeases;

/**
 * Rules for callers of a server whose state may lack a revocation (decision 0084). They cover all routes except those for diagnosis
 * and recovery. An instance describes one moment.
 *
 * @param ageMillis the time since the state last had all writes; null if it has not had them since it was loaded
 */
public record StaleState(Freshness freshness, @Nullable Long ageMillis) {
    /** The header of an answer from a stale state. */
    public static final String HEADER = "Synod-Stale";

    private static final int UNAVAILABLE = 503;

    /**
     * For the event loop only.
     *
     * @param replica null while the server loads its data
     */
    public static StaleState of(@Nullable Node replica) {
        if (replica == null) {
            return new StaleState(Freshness.CATCHING_UP, null);
        }
        long now = System.nanoTime();
        SessionLeases leases = replica.front().clients().leases();
        return new StaleState(
                replica.freshness(now),
                leases.hasCaughtUp() ? TimeUnit.NANOSECONDS.toMillis(leases.ageNanos(now)) : null);
    }

    /**
     * Returns true if a caller may use the state.
     *
     * @param isLocal true if the files of this server name the caller, so that an operator can end its login without a quorum
     */
    public boolean admits(boolean isLocal) {
        return switch (freshness) {
            case CURRENT -> true;
            case CATCHING_UP -> false;
            case STALE -> isLocal;
        };
    }

    /** Returns the answer to a caller that is not admitted. The login may be right, and a 401 would end it in the console. */
    AdminAnswer refusal() {
        return new AdminAnswer(
                UNAVAILABLE,
                Map.of("code", "unavailable"),
                freshness == Freshness.CATCHING_UP
                        ? "this server has not caught up with a leader yet: try again in a moment, or ask another server"
                        : "this server is cut off from a quorum, so it cannot tell whether your login is still valid. Ask"
                                + " another server. To read its stale data, use a token of its file (synod token create),"
                                + " synod login or the super user");
    }

    /** Returns a receiver that says in each answer if it comes from a stale state. */
    Consumer<AdminAnswer> marking(Consumer<AdminAnswer> then) {
        return freshness == Freshness.STALE ? answer -> then.accept(marked(answer)) : then;
    }

    private AdminAnswer marked(AdminAnswer answer) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>(answer.fields());
        fields.put("isStale", true);
        fields.put("ageMillis", ageMillis);
        Map<String, String> headers = new LinkedHashMap<>(answer.headers());
        headers.put(HEADER, "true");
        return new AdminAnswer(answer.status(), fields, answer.error(), headers, answer.stream(), answer.connection());
    }
}
