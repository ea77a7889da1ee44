package synod.zab;

import synod.kernel.Bytes;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Report of a server to its host. */
public sealed interface ZabNote extends Note {
    /** An election has ended. */
    record Elected(NodeId leader) implements ZabNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("the election chose server {}", leader.value());
        }
    }

    /** This server now leads and takes proposals. */
    record Established(long epoch) implements ZabNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("elected as leader in epoch {}", epoch);
        }
    }

    /** This server has the history of its leader and may serve clients. */
    record InSync(long epoch) implements ZabNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("in sync with the leader of epoch {}", epoch);
        }
    }

    /** This server has left its leader, or no longer leads. A new election starts. */
    record LookingAgain(String reason) implements ZabNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("electing a leader: {}", reason);
        }
    }

    /** A transaction was not proposed. */
    record ProposalDropped(Bytes data) implements ZabNote {
        @Override
        public LogLine logLine() {
            // The client's connection ends with the leadership.
            return LogLine.NONE;
        }
    }

    /** Another server has violated a rule. The connection to it is closed. */
    record PeerError(NodeId peer, ZabRule rule, String details) implements ZabNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "closed the connection to server {}: it violated rule {} of ZAB ({})",
                    peer.value(),
                    rule.id(),
                    details);
        }
    }

    /** This server uses newer members from now on. */
    record MembersActivated(ZabMembers members) implements ZabNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "the members have version {}, with the voters {}",
                    Long.toHexString(members.version()),
                    members.membership().votersText());
        }
    }
}
