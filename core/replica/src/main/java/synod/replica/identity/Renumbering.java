package synod.replica.identity;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.replica.StoppedServer;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.DataVolumes;
import synod.replica.identity.data.Ownership;
import synod.replica.identity.data.Place;
import synod.replica.identity.data.Quarantine;

/**
 * Gives the data of a standalone server the number in {@code myid}, when the server gets its first server lines. Until then it has a number
 * that no operator has chosen.
 *
 * <p>The log names its voters, and its results depend on them. So the state becomes the seed of a new log, and the old files are quarantined.
 * The state waits in a file until the new ones are complete, so the next start continues after a crash.
 */
public record Renumbering(StoredData data, DataVolumes volumes, Transfer transfer, Consumer<LogLine> log) {
    /** The file with the state. */
    public static final Place STATE = Place.DATA_DIR.child("synod-renumber.backup");

    /** Carries the state from the old files to the new ones. */
    public interface Transfer {
        /** Reads the old files. */
        StoppedServer read() throws IOException;

        /** Writes the state of the last {@link #read} to {@link #STATE}, atomically and durably. */
        void save() throws IOException;

        /** Writes new data from {@link #STATE}, with the file {@code format} last. */
        void restore() throws IOException;
    }

    /** Changes the number if that is necessary. Returns a problem if the data turns out to be that of another member. */
    @SuppressWarnings("try") // The lock only keeps a second process out.
    public @Nullable DataProblem run() throws IOException {
        if (!volumes.exists(STATE) && !isNeeded()) {
            return null;
        }
        Quarantine quarantine = new Quarantine(volumes);
        try (Closeable lock = quarantine.lock()) {
            Ownership owner = data.ownership();
            if (!owner.isHalfRenumbered()) {
                // The files are complete, and may have changed since.
                forget();
                if (!isNeeded()) {
                    return null;
                }
                // The recorded member list can be behind the journal.
                if (!NewTimeline.mayRenumber(
                        transfer.read(), NodeId.of(owner.writers().get(0).intValue()))) {
                    return owner.otherWriter(data.self());
                }
            }
            String obstacle = quarantine.obstacle();
            if (obstacle != null) {
                throw new IOException(obstacle);
            }
            if (!owner.isHalfRenumbered()) {
                transfer.save();
            }
            quarantine.run(null, places -> report());
            transfer.restore();
            forget();
            return null;
        }
    }

    private boolean isNeeded() throws IOException {
        return !data.lines().servers().isEmpty() && data.ownership().needsNewNumber(data.self());
    }

    private void report() {
        log.accept(LogLine.warn(
                "this server was standalone, and continues with its data as server {}. Its earlier files are in {}:"
                        + " delete them when the ensemble works",
                data.self().value(),
                volumes.nameOf(Place.DATA_DIR.child(Quarantine.NAME))));
    }

    private void forget() throws IOException {
        volumes.delete(STATE);
        volumes.sync(Place.DATA_DIR);
    }
}
