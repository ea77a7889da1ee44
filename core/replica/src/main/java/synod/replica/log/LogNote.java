package synod.replica.log;

import synod.kernel.FeatureLevel;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about the way of commands into the log and about the comparison of states. */
public sealed interface LogNote extends Note {
    /** A message of a peer could not be used. */
    record PeerIgnored(NodeId peer, String reason) implements LogNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("ignored a message of server {}: {}", peer.value(), reason);
        }
    }

    /**
     * Another incarnation of this server has had requests applied. The pending request batches of this one got new numbers.
     *
     * @param counter of the new incarnation
     * @param requestBatches the number of batches that were renumbered
     */
    record Renumbered(int counter, int requestBatches) implements LogNote {
        @Override
        public LogLine logLine() {
            return LogLine.debug("{}", this);
        }
    }

    /**
     * The feature level has changed.
     *
     * @param before 0 if a new ensemble got its first level
     */
    record LevelRaised(int before, int level) implements LogNote {
        @Override
        public LogLine logLine() {
            if (before == FeatureLevel.NONE) {
                return LogLine.info("the ensemble begins with feature level {}", level);
            }
            return LogLine.info(
                    "the ensemble has feature level {} now, before {}. Older releases cannot join it any more",
                    level,
                    before);
        }
    }

    /** This server has caught up with a leader, and waits for {@link FeatureLevel#LOWEST_SERVED}. */
    record LevelAwaited(int level) implements LogNote {
        @Override
        public LogLine logLine() {
            return LogLine.info(
                            "the data has feature level {}, and this server takes clients only from level {}. A leader"
                                    + " of this release raises the level at once. If 0.4.0 leads, run synod upgrade finish",
                            level,
                            FeatureLevel.LOWEST_SERVED)
                    .limited();
        }
    }

    /**
     * The memory for the log or for a running snapshot is full. This server takes no commands until its disk has made room.
     *
     * @param logBytes the heap that the log occupies
     */
    record WritesWait(long logBytes) implements LogNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "writes wait until the disk has taken a snapshot or the journal: the memory for them is full,"
                                    + " and the log occupies {} MB. Check that the disk has space. A larger -Xmx raises this limit",
                            logBytes / 1_000_000)
                    .limited();
        }
    }

    /** A majority has another state at this slot than this server, whose state is therefore wrong. */
    record Diverged(long slot, long digest, long majorityDigest, NodeId from) implements LogNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                    "WRONG DATA ON THIS SERVER: at slot {} its digest is {}, but a majority has {} (reported by"
                            + " server {}). It disconnects its clients and copies the data from the other servers",
                    slot,
                    Long.toHexString(digest),
                    Long.toHexString(majorityDigest),
                    from.value());
        }
    }

    /** The steps after {@link Diverged}. */
    enum RepairStep {
        COPYING,
        COMPARING,
        DONE
    }

    /** A server whose state was wrong has reached a step. */
    record Repair(RepairStep step) implements LogNote {
        @Override
        public LogLine logLine() {
            return switch (step) {
                case COPYING ->
                    LogLine.warn(
                            "this server had wrong data: it serves no clients until it has copied the data of another voter");
                case COMPARING ->
                    LogLine.warn(
                            "this server had wrong data: it serves no clients until a majority of the voters has its digest");
                case DONE -> LogLine.info("the data of this server agrees with a majority of the voters again");
            };
        }
    }

    /**
     * The state of another server differs from the state of this one at a slot, and no majority has the other state.
     *
     * @param isMineRight true if a majority has reported the digest of this server; false if there is no majority so far
     */
    record DigestsDiffer(NodeId peer, long slot, long mine, long theirs, boolean isMineRight) implements LogNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                    "this server and server {} have different data at slot {} (digests {} and {}), and {}",
                    peer.value(),
                    slot,
                    Long.toHexString(mine),
                    Long.toHexString(theirs),
                    isMineRight
                            ? "a majority shows that this server is right. See the log of the other one"
                            : "no majority shows yet which is right. If voters are down, start them, so that they can"
                                    + " decide");
        }
    }
}
