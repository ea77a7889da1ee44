package synod.multipaxos;

import java.util.List;
import java.util.stream.Collectors;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Ballot;

/** Results of log matching. */
public sealed interface LineageNote extends Note {
    /** This replica has dropped accepted commands, because a newer leader has found their slots free. */
    record Superseded(long commands, long firstSlot, Ballot leader) implements LineageNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "dropped {} accepted proposals from slot {} on, which the leader of ballot {} has not inherited. No"
                            + " client has got an answer for them, unless disks were restored from snapshots",
                    commands,
                    firstSlot,
                    leader);
        }
    }

    /** One branch of a forked log, as one replica has it. */
    record Branch(Ballot lineage, long chosenUpTo) {
        @Override
        public String toString() {
            return "slot " + chosenUpTo + (lineage.equals(Ballot.ZERO) ? "" : " under ballot " + lineage);
        }
    }

    /**
     * The log of a peer contradicts that of this replica.
     *
     * @param isWorking true if this replica belongs to a working quorum
     */
    record Diverged(NodeId peer, long forkSlot, Branch own, Branch other, boolean isWorking) implements LineageNote {
        private String cause() {
            return "the logs of this server and server " + peer.value() + " have diverged at slot " + forkSlot
                    + ", because a disk was rolled back. This server is at " + own + ", and server " + peer.value()
                    + " is at " + other;
        }

        @Override
        public LogLine logLine() {
            LogLine line = isWorking
                    ? LogLine.warn("{}. This server has a quorum, and ignores the other one", cause())
                    : LogLine.error(
                            "{}. Both keep their data until one side has a quorum: start the other voters. If no side"
                                    + " can get one, see \"Restore disk snapshots\" in the manual",
                            cause());
            return line.limitedPer(peer.toString());
        }
    }

    /** These voters of a working quorum contradict this replica. The host must stop it, and quarantine its data. */
    record Outvoted(Diverged divergence, List<NodeId> voters) implements LineageNote {
        /** Returns the reason for the operator, without a last full stop. */
        public String reason() {
            return divergence.cause() + ". The other side has a working quorum with server "
                    + voters.stream().map(id -> Integer.toString(id.value())).collect(Collectors.joining(", "));
        }

        @Override
        public LogLine logLine() {
            // The host logs the reason together with the outcome.
            return LogLine.NONE;
        }
    }
}
