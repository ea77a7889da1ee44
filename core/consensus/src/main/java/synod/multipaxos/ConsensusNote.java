package synod.multipaxos;

import java.util.EnumMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LogLine;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.paxos.Ballot;

/** Report of the log to its host. */
public sealed interface ConsensusNote extends Note {
    /** Reason of a leader to stop leading. */
    enum StepDownReason {
        /** There is a higher ballot. */
        PREEMPTED,
        /** No accept quorum has answered for {@link PaxosSettings#quorumTimeoutNanos}. */
        QUORUM_LOST,
        /** The leadership was transferred to another voter. */
        TRANSFERRED,
        /**
         * This node's own disk has completed no write for an election timeout, while the disks of other voters have.
         */
        DISK_STALLED,
        /** The voters in reach do not choose a slot, and another leader may reach voters that would. */
        SLOT_STALLED,
        /** The membership has changed. A leader of the new membership needs the promises of its voters. */
        MEMBERSHIP_CHANGED
    }

    /** Reason to refuse a change of the membership. */
    enum ChangeRefusal {
        /** This node does not lead. */
        NOT_LEADING,
        /** An earlier change is not complete, or the leader is busy. */
        IN_PROGRESS,
        /** No quorum of the new membership is connected. */
        NO_QUORUM,
        /** A new voter is not connected, or it has not caught up. */
        VOTER_BEHIND
    }

    /** Reason to ignore an event. */
    enum IgnoreReason {
        /** The ballot is below a known one. */
        STALE_BALLOT,
        /** The answer belongs to a request that is no longer open. */
        STALE_ANSWER,
        /** The same message was handled before. */
        DUPLICATE,
        /** The sender is not a member. */
        UNKNOWN_SENDER,
        /** The ballot does not belong to the sender. */
        FOREIGN_BALLOT,
        /** The sender has no vote. */
        NOT_A_VOTER,
        /** This replica may not vote: it is an observer, or has not finished its bootstrap or recovery. */
        NOT_VOTING,
        /** This replica is a leader or a candidate, or still hears one. */
        LEADER_ALIVE,
        /** A log is too old to continue without a snapshot. */
        LOG_TOO_OLD,
        /** A lease, or a recent restart, does not allow a promise yet. */
        LEASE_HELD,
        /** The voter has started a newer generation, so this vote does not count. */
        OLD_GENERATION,
        /** Only a leader can do this. */
        NOT_LEADING,
        /** Only a replica that bootstraps or recovers needs this message. */
        NOT_RECOVERING,
        /** The other replica started with another membership or other data. */
        OTHER_INITIAL_STATE,
        /** The ensemble exists with other voters than this node expects. It has to be added. */
        NOT_ADDED,
        /** The message belongs to another disk id of the founder than the one that this replica follows. */
        OTHER_FOUNDER,
        /** The message contains nothing new. */
        NOTHING_NEW,
        /** The log has no room for the values. The leader repeats them. */
        LOG_FULL,
        /** This replica may have lost an earlier slot with its power, and must get that one first. The leader repeats the values. */
        ABOVE_LOST_SLOT
    }

    /**
     * This node leads: all inherited slots and its own first value are chosen.
     *
     * @param slot slot of the leader's first value, {@link Value.Lead}
     */
    record Elected(Ballot ballot, long slot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            // The host logs changes of the leader, because their text depends on earlier notes.
            return LogLine.NONE;
        }
    }

    /** This node started an election under this ballot. */
    record Campaigning(Ballot ballot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("asking for promises under ballot {}", ballot);
        }
    }

    /** This node no longer leads. */
    record SteppedDown(Ballot ballot, StepDownReason reason) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            // The host logs changes of the leader, because their text depends on earlier notes.
            return LogLine.NONE;
        }
    }

    /**
     * This node knows another leader, or none.
     *
     * @param leader the leader, or null
     * @param ballot the leader's ballot, or the last known one
     */
    record LeaderChanged(@Nullable NodeId leader, Ballot ballot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            // The host logs changes of the leader, because their text depends on earlier notes.
            return LogLine.NONE;
        }
    }

    /** The ensemble was formed without this node's seed, so the initial data of this node is wrong. */
    record SeedRejected() implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "ignored the seed: the ensemble exists already. This server copies its data from the other servers");
        }
    }

    /** No value can be chosen now, as far as this node knows. */
    record QuorumLost() implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.NONE;
        }
    }

    /** This node hears a leader again. */
    record QuorumRegained() implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.NONE;
        }
    }

    /** An event had no effect. */
    record Ignored(IgnoreReason reason) implements ConsensusNote {
        private static final EnumMap<IgnoreReason, Ignored> ALL = new EnumMap<>(IgnoreReason.class);

        static {
            for (IgnoreReason reason : IgnoreReason.values()) {
                ALL.put(reason, new Ignored(reason));
            }
        }

        /** Returns the shared instance for a reason, without allocation. */
        public static Ignored of(IgnoreReason reason) {
            return Objects.requireNonNull(ALL.get(reason));
        }

        @Override
        public LogLine logLine() {
            if (reason == IgnoreReason.OTHER_INITIAL_STATE) {
                return LogLine.warn(
                                "cannot form the ensemble: this server and the first voter start with different data or different"
                                        + " lists of voters. Give all voters the same server lines, and prepare all of them with"
                                        + " synod seed from the same file, or none")
                        .limitedPer(reason.name());
            }
            if (reason == IgnoreReason.NOT_ADDED) {
                return LogLine.info(
                                "the ensemble exists, and this server is no member: waiting. Add it with synod member add, or"
                                        + " give all servers of the ensemble the same server lines. With synod.members.policy=zookeeper on all servers, it serves before that")
                        .limitedPer(reason.name());
            }
            return LogLine.NONE;
        }
    }

    /**
     * A linearizable read may be answered. If the slot is not chosen yet, a second note with a lower one can follow.
     *
     * @param token the token of the question
     * @param slot answer when everything up to this slot is applied
     * @param asker the peer that has asked; null for this node
     */
    record ReadReady(long token, long slot, @Nullable NodeId asker) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.NONE;
        }
    }

    /**
     * A linearizable read cannot be answered here, because this node does not lead.
     *
     * @param token the token of the question
     * @param asker the peer that has asked; null for this node
     */
    record ReadRefused(long token, @Nullable NodeId asker) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.NONE;
        }
    }

    /**
     * This replica is too far behind to catch up without a snapshot.
     *
     * @param from this peer has a snapshot
     * @param slot the snapshot contains at least this slot
     */
    record NeedsSnapshot(NodeId from, long slot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                            "too far behind to replay the log: fetching a snapshot from server {}. Clients must use"
                                    + " other servers meanwhile",
                            from.value())
                    .limited();
        }
    }

    /** A command was not proposed. */
    record ProposalDropped(Bytes command) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.NONE;
        }
    }

    /**
     * The leadership was not transferred. This node still leads.
     *
     * @param to the requested leader, or null if no voter was suitable
     */
    record TransferFailed(@Nullable NodeId to) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("cannot hand over leadership: no other voter was ready in time");
        }
    }

    /**
     * A value may have been chosen, but no voter has a copy. This node cannot lead.
     *
     * @param ballot the value was accepted under this ballot
     */
    record ValueLost(long slot, Ballot ballot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                    "the ensemble cannot continue: no server has the value of slot {}, which may have been chosen under"
                            + " ballot {}. Start the server whose disk has it, or restore the ensemble from a backup",
                    slot,
                    ballot);
        }
    }

    /** A damaged slot has its value again. */
    record SlotRepaired(long slot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("repaired slot {}, which was damaged on this disk", slot);
        }
    }

    /** The ensemble is formed, or this replica has learnt that it is. */
    record EnsembleFormed(long ensembleId) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("this server belongs to ensemble {}", Long.toHexString(ensembleId));
        }
    }

    /**
     * This replica has lost its promises, and does not vote until it has recovered them.
     *
     * @param generation the new generation, or 0 if it is not chosen yet
     */
    record Recovering(long generation) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "this server does not vote yet, because its disk is new or may lack recent writes. It first catches up"
                                    + " with the other voters, so keep them running. If this does not end, see synod status")
                    .limited();
        }
    }

    /**
     * This replica votes again.
     *
     * @param generation its new generation
     * @param floor the highest slot that it had to learn first
     */
    record Recovered(long generation, long floor) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info("this server votes again: it has caught up with the other voters, at slot {}", floor);
        }
    }

    /** This replica has lost its promises, and the other voters cannot replace them. It needs an operator. */
    record PromisesLost() implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                    "this server cannot vote: its disk is new or may lack recent writes, and the other voters are too few"
                            + " to replace them. Restore the ensemble from a backup");
        }
    }

    /** This node knows that another membership was chosen. It applies to all slots after this one. */
    record MembershipChanged(long slot, Membership membership) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "the member list has changed at slot {}: servers {} vote{}",
                    slot + 1,
                    membership.voters().stream()
                            .map(voter -> voter.id().value())
                            .toList(),
                    membership.observers().isEmpty()
                            ? ""
                            : ", and "
                                    + membership.observers().stream()
                                            .map(NodeId::value)
                                            .toList()
                                    + " only copy the data, as observers or while they join or leave");
        }
    }

    /**
     * A quorum of the new voters has the membership and all slots up to it on disk. The ensemble no longer needs the servers
     * that left it. Only the leader reports this.
     */
    record MembershipComplete(long slot) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                    "a quorum has stored the new member list: any server that it has removed may be stopped now");
        }
    }

    /** A requested membership was not proposed. */
    record MembershipChangeRefused(ChangeRefusal reason) implements ConsensusNote {
        @Override
        public LogLine logLine() {
            String text = switch (reason) {
                case NOT_LEADING -> "this server does not lead";
                case IN_PROGRESS -> "an earlier change is not complete";
                case NO_QUORUM -> "no quorum of the new voters is connected";
                case VOTER_BEHIND -> "a new voter is not connected, or has not caught up";
            };
            // The leader is asked again and again while a new voter catches up.
            return LogLine.debug("refused a change of the members: {}", text);
        }
    }
}
