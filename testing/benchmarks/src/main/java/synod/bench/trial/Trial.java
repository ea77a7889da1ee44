package synod.bench.trial;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/** Measurement with its own table in the report. */
public enum Trial {
    HEAP("heap", "Memory of a large tree"),
    RESTART("restart", "Restart with a large tree after SIGKILL"),
    SNAPSHOT("snapshot", "Writes during a snapshot of a large tree"),
    STALLS("stalls", "Stalls under steady writes to a large tree"),
    SESSIONS("sessions", "Memory of idle sessions"),
    WATCHERS("watchers", "Events for many watches on one znode"),
    KILL("kill", "SIGKILL of the leader"),
    TERMINATE("terminate", "SIGTERM of the leader, a clean stop"),
    STOP("stop", "SIGSTOP of the leader"),
    MEMBERS("members", "Changes of the members"),
    COLD("cold", "The first minute"),
    TLS("tls", "TLS for clients and peers"),
    HAND_OVER("hand-over", "A lock of Curator"),
    DATA_CENTER("data-center", "A round trip of 1 ms and an fsync of 1 ms"),
    FOOTPRINT("footprint", "Memory at an equal rate, and an idle server");

    /** Name on the command line. */
    public final String id;

    /** Title in the report. */
    public final String title;

    Trial(String id, String title) {
        this.id = id;
        this.title = title;
    }

    /** Returns true if a comparison without names runs this trial. */
    public boolean isDefault() {
        return switch (this) {
            case COLD, TLS, HAND_OVER, DATA_CENTER, FOOTPRINT -> false;
            default -> true;
        };
    }

    /** Returns the trial with this name. */
    public static Optional<Trial> of(String id) {
        return Arrays.stream(values()).filter(each -> each.id.equals(id)).findFirst();
    }

    /** Returns all names, for messages. */
    public static String ids() {
        return Arrays.stream(values()).map(each -> each.id).collect(Collectors.joining(", "));
    }
}
