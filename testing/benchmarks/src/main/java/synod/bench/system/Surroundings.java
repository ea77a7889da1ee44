package synod.bench.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The names, links and disks of the servers of one ensemble. By default the servers use the machine directly. */
public interface Surroundings {
    Surroundings PLAIN = new Surroundings() {};

    /**
     * Runs once before the first server starts.
     *
     * @param folder takes further files; the ensemble deletes it at its end
     * @param peerPorts for each server, its peer port and its election port
     */
    default void prepare(Path folder, List<List<Integer>> peerPorts) throws IOException, InterruptedException {}

    /** Returns the host in the line of one server. */
    default String host(int index) {
        return "127.0.0.1";
    }

    /** Returns further lines of each configuration. */
    default List<String> settings() {
        return List.of();
    }

    /** Adapts the process of a server before each of its starts. */
    default void onLaunch(int index, ProcessBuilder process) throws IOException {}

    /** Runs when the servers have ended. If the benchmark is exiting, it can run twice. */
    default void release() throws IOException {}
}
