package synod.replica.identity;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import synod.replica.StoppedServer;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Remains;

/** The configuration and the files of a stopped server: the facts that {@link Startup} needs, and the effects that it orders. */
public interface DataDirectory extends StoredData {
    long electionTimeoutMillis();

    /** Returns {@link StoredData#firstProblem}, or a problem that only the host can see, such as unreadable files. */
    @Nullable
    DataProblem problem();

    DataVolumes volumes();

    /** Throws an unchecked exception if another process runs on the data. */
    void refuseRunning() throws IOException;

    long largestSnapshotBytes() throws IOException;

    Remains remains() throws IOException;

    /** Reads all data, and changes nothing. */
    StoppedServer read() throws IOException;

    /** Writes a complete data directory, as a {@link synod.replica.identity.data.Quarantine.Successor}. */
    void stage(NewTimeline successor) throws IOException;
}
