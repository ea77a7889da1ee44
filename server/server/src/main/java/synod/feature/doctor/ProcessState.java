package synod.feature.doctor;

import java.util.List;
import synod.server.state.NearLimit;

/**
 * The process of a server.
 *
 * @param pid its id; 0 if the server does not run
 * @param heapBytes the maximum size of its heap, or the size that it will have
 * @param load the figures that only the process itself knows
 */
public record ProcessState(long pid, long heapBytes, ServerLoad load) {
    /**
     * Use of a running server.
     *
     * @param dataBytes the memory of the data
     * @param refusedWords the four-letter commands that the whitelist has refused in the last hour
     * @param limits the limits that are near or reached
     */
    public record ServerLoad(long connections, long dataBytes, List<String> refusedWords, List<NearLimit> limits) {
        /** The value outside the process of the server. */
        public static final ServerLoad UNKNOWN = new ServerLoad(-1, 0, List.of(), List.of());

        boolean isKnown() {
            return connections >= 0;
        }
    }

    boolean isRunning() {
        return pid != 0;
    }

    /** Returns the path of a file in {@code /proc}. A server that does not run would inherit from this process. */
    String file(String name) {
        return "/proc/" + (isRunning() ? Long.toString(pid) : "self") + "/" + name;
    }
}
