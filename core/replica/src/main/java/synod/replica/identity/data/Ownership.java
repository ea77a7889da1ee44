package synod.replica.identity.data;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;

/**
 * Decides whether data belongs to the server that starts on it.
 *
 * @param root the place of the data, for messages
 * @param writers the server numbers in the file {@code format} and in the stamp of the journal, as far as these exist
 * @param wasStandalone true if the server of this data has never recorded a member list
 * @param isHalfRenumbered true if the files of a standalone server have left, and those with its new number are not complete
 */
public record Ownership(
        String root, List<Long> writers, List<LastRun> lastRuns, boolean wasStandalone, boolean isHalfRenumbered) {
    /** The last run of one part of the data, by its stamp. */
    public record LastRun(String part, long server, boolean hadThesePaths) {}

    /** Returns a problem if the data has another number. */
    public @Nullable DataProblem otherWriter(NodeId self) {
        for (long writer : writers) {
            if (writer != self.value()) {
                return new DataProblem(
                        "the data directory " + root + " was written by server " + writer + ", but this is server "
                                + self.value(),
                        "A server must not use the journal of another one: correct myid, or choose another dataDir");
            }
        }
        return null;
    }

    /** Returns true if the data is that of a standalone server, and would get another number. */
    public boolean needsNewNumber(NodeId self) {
        return isHalfRenumbered || (wasStandalone && otherWriter(self) != null);
    }

    /**
     * Returns the reason why the data may be in use elsewhere, or null. Each part must be from a run of this server with these paths:
     * otherwise the mistake is an edit or a mix of volumes, which the operator can take back.
     */
    public @Nullable String doubt(NodeId self) {
        if (otherWriter(self) != null) {
            return "another server has written it";
        }
        for (LastRun run : lastRuns) {
            if (run.server != self.value() || !run.hadThesePaths) {
                return "the last run of " + run.part + " had another myid, dataDir or dataLogDir";
            }
        }
        return null;
    }
}
