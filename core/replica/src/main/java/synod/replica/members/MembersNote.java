package synod.replica.members;

import java.util.List;
import synod.kernel.LogLine;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about changes of the members that this server has begun by itself. */
public sealed interface MembersNote extends Note {
    /** The configuration files of all voters list other servers, so this leader changes the members. */
    record FilesAgree(String servers) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "the configuration files of all voters list other servers: changing the members to\n{}", servers);
        }
    }

    /** The change to the servers in the configuration files has failed. It is tried again. */
    record FilesRefused(String servers, MemberChanges.Outcome outcome) implements MembersNote {
        @Override
        public LogLine logLine() {
            String text = switch (outcome) {
                case DONE, POSSIBLE -> "no reason";
                case IN_PROGRESS -> "an earlier change is not complete";
                case NO_QUORUM -> "no quorum of the new voters is connected, or one of them did not catch up in time";
                case CONFLICT -> "another change was faster";
                case UNKNOWN -> "the leader did not answer";
            };
            return LogLine.warn(
                            "cannot change the members as the configuration files say: {}. Start the missing servers, or"
                                    + " restore the files. Trying again",
                            text)
                    .limited();
        }
    }

    /**
     * The edited configuration file of this server has no effect yet.
     *
     * @param others the connected voters whose files have another list
     * @param isLate true if this has lasted for longer than a rolling restart takes
     */
    record FileWaits(List<NodeId> others, boolean isLate) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.of(
                    isLate ? LogLine.Level.WARN : LogLine.Level.INFO,
                    "the edited server lines have no effect yet, because the voters {} have other lines. Restart them with"
                            + " the same lines, or stop them if they leave",
                    others.stream().map(NodeId::value).toList());
        }
    }

    /** Reason to ignore a configuration file. */
    enum IgnoreReason {
        /** The members have changed since its last edit. */
        OUTDATED,
        /** The members never follow files. */
        NOT_FOLLOWED,
        /** The voters that stay are no quorum, and a server that leaves cannot run with the new lines. */
        TOO_MANY_LEAVE
    }

    /** The configuration file of this server differs from the members, and has no effect on them. */
    record FileIgnored(IgnoreReason reason) implements MembersNote {
        @Override
        public LogLine logLine() {
            String text = switch (reason) {
                case OUTDATED -> "the members have changed since their last edit";
                case NOT_FOLLOWED -> "with this reconfigEnabled or synod.membership, only commands change the members";
                case TOO_MANY_LEAVE ->
                    "the servers that stay are no quorum. Keep the others running, and remove them with a command. If they are gone, see synod detach";
            };
            return LogLine.info(
                    "the server.N entries in the configuration differ from the members and have no effect: {}. synod member"
                            + " list shows the members in effect",
                    text);
        }
    }

    /** This server is no member, and its edited file lacks a quorum of these voters. ZooKeeper would begin a second ensemble. */
    record FileOfNonMember(List<NodeId> voters) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "the edited server lines make no new ensemble: this server has no vote, and depends on the voters {}. Keep"
                            + " them running, and exchange them with synod member replace",
                    voters.stream().map(NodeId::value).toList());
        }
    }

    /** This leader has proposed servers that are no members as unlisted observers. */
    record NonMembersAdmitted(List<NodeId> servers) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "the servers {} are no members: they get the data and serve without a vote, because of {}",
                    servers.stream().map(NodeId::value).toList(),
                    MemberPolicy.ZOOKEEPER_LINE);
        }
    }

    /** This leader has no room for more unlisted observers. */
    record NonMembersRefused(List<NodeId> servers) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "the servers {} are no members and must wait: at most {} such servers serve clients. Add or stop some of them",
                            servers.stream().map(NodeId::value).toList(),
                            UnlistedObservers.MAX)
                    .limited();
        }
    }

    /** This leader has proposed the same voters with other priorities. */
    record PrioritiesChanged(List<Member> voters) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "changing the leader priorities in effect to {}. A voter with a slow disk or link has 0",
                    voters.stream()
                            .map(voter -> "server " + voter.id().value() + ": " + voter.priority())
                            .toList());
        }
    }

    /** This leader hands over to a voter with a higher priority. */
    record VoterPreferred(NodeId successor) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "handing the leadership to server {}, which has a higher synod.priority and is in sync",
                    successor.value());
        }
    }

    /** The configuration file of a server has a list that cannot be read, or that is no valid ensemble. */
    record ListUnreadable(NodeId from, String reason) implements MembersNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "cannot use the server lines of server {}: {}. Correct its configuration", from.value(), reason);
        }
    }
}
