package synod.replica.identity;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.Ownership;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;

/** The configuration and the files of a server, as far as they decide whether it may start. They are only read, so it may be running. */
public interface StoredData {
    NodeId self();

    /** Returns the server lines of the configuration; none for a standalone server. */
    ServerList lines();

    /** Returns true during a migration from Apache ZooKeeper. */
    boolean mayHaveZooKeeperPeers();

    /** Returns the result of {@link synod.replica.identity.data.DataCheck}. */
    @Nullable
    DataProblem brokenPart() throws IOException;

    Ownership ownership() throws IOException;

    /** Returns the first reason why the server must not start on this data, or null. */
    static @Nullable DataProblem firstProblem(StoredData data) throws IOException {
        DataProblem problem = data.brokenPart();
        ServerLine own = data.lines().find(data.self());
        if (problem != null || own == null) {
            return problem;
        }
        Ownership ownership = data.ownership();
        // Only a voter with Multi-Paxos can continue the data of a standalone server.
        if (own.isObserver() || data.mayHaveZooKeeperPeers() || !ownership.needsNewNumber(own.id())) {
            problem = ownership.otherWriter(own.id());
        }
        return problem;
    }
}
