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

    /** The quorum of this candidate lacks a chosen slot, which these voters may have. */
    record AwaitsSlot(long slot, List<NodeId> voters) implements LineageNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "the election waits for server {}: slot {} was chosen, but the other voters have lost it in a disk"
                                    + " rollback. Start the missing servers. If their data is gone, start them empty, which gives up that slot",
                            numbers(voters),
                            slot)
                    .limited();
        }
    }

    /** This old copy has its vote back without a recovery, after an election by all voters. */
    record OldCopyContinues(long slot) implements LineageNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "this old copy votes again, because too few voters were intact for a recovery. The ensemble continues at slot {} with"
                            + " the newest data of all voters. Writes that are newer than all copies are lost",
                    slot);
        }
    }

    /** One branch of a forked log, as one replica has it. */
    record Branch(Ballot lineage, long chosenUpTo, long membershipSlot, boolean isWorking) {
        @Override
        public String toString() {
            return "slot " + chosenUpTo + (lineage.equals(Ballot.ZERO) ? "" : " under ballot " + lineage);
        }
    }

    /** The log of a peer contradicts that of this replica. */
    record Diverged(NodeId peer, long forkSlot, Branch own, Branch other) implements LineageNote {
        private static final String MANUAL = "\"Restore disk snapshots\" in docs/operate/recovery.md";

        private String cause() {
            return "the logs of this server and server " + peer.value() + " have diverged at slot " + forkSlot
                    + ", because a disk was rolled back. This server is at " + own + ", and server " + peer.value()
                    + " is at " + other;
        }

        @Override
        public LogLine logLine() {
            LogLine line;
            if (other.isWorking && other.membershipSlot != own.membershipSlot) {
                line = LogLine.error(
                        "{}. The other side has a quorum of other members. If this lasts, choose one side: see \"Split brain\" in docs/operate/recovery.md",
                        cause());
            } else if (own.isWorking) {
                line = LogLine.warn("{}. This server has a quorum, and ignores the other one", cause());
            } else {
                line = LogLine.error(
                        "{}. This server keeps its data until it reaches a working quorum: start the other voters. See {}",
                        cause(),
                        MANUAL);
            }
            return line.limitedPer(peer.toString());
        }
    }

    /** These voters of a working quorum contradict this replica. The host must stop it, and quarantine its data. */
    record Outvoted(Diverged divergence, List<NodeId> voters) implements LineageNote {
        /** Returns the reason for the operator, without a last full stop. */
        public String reason() {
            return divergence.cause() + ". The other side has a working quorum, which includes the voters "
                    + numbers(voters);
        }

        @Override
        public LogLine logLine() {
            // The host logs the reason together with the outcome.
            return LogLine.NONE;
        }
    }

    private static String numbers(List<NodeId> servers) {
        return servers.stream().map(id -> Integer.toString(id.value())).collect(Collectors.joining(", "));
    }
}
