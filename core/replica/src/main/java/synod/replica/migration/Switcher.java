package synod.replica.migration;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** Switches the ensemble of a node to the other protocol. Each call is an input of that node. */
public interface Switcher {
    /** Time between two messages to servers that may have missed a switch. */
    long REPEAT_NANOS = 250_000_000L;

    /**
     * Returns the reason why this server cannot begin a switch now, with the next step for the operator; null if it can.
     *
     * @param dropped the names of the services whose state may be lost, such as {@code locks}
     */
    @Nullable
    String obstacle(Set<String> dropped);

    /**
     * Proposes the switch soon, if there is no {@link #obstacle} then. The request ends with the leadership. A switch to ZAB waits
     * for the sessions with random passwords, at most a minute after the last call.
     */
    void begin(Set<String> dropped);

    /** Returns true if the ensemble can still go back to Apache ZooKeeper with its sessions. */
    boolean isMigrating();

    /**
     * Gives up the way back. Has no effect with ZAB.
     *
     * @param key random bytes for the passwords of later sessions
     */
    void finish(Bytes key);
}
