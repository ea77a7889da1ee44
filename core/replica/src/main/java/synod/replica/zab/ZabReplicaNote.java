package synod.replica.zab;

import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Facts about the connections and the disk of a server that uses ZAB. */
public sealed interface ZabReplicaNote extends Note {
    /** @param reason the end of the log line */
    record PeerRefused(NodeId peer, String reason) implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn("exchanging no messages with server {}: it {}", peer.value(), reason)
                    .limitedPer(peer.value() + reason);
        }
    }

    /** Another server has sent bytes that do not follow the protocol. The connection is closed. */
    record Malformed(String problem) implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "closed a connection between servers: {}. Check that only servers of this ensemble connect"
                                    + " to its ports",
                            problem)
                    .limited();
        }
    }

    /** The limits that another server can reach. */
    enum Limit {
        /** A learner has not read its packets. Its connection is closed. */
        BACKLOG,
        /** Too many requests of a learner wait. A large one is refused. */
        FORWARDED,
        /** Even the small and the refused requests of a learner are too many. Its connection is closed. */
        FORWARDED_HEADERS,
        /** Too many servers that are no members are connected. The newest connection is closed. */
        GUESTS
    }

    /**
     * Another server has reached a limit.
     *
     * @param maximum the limit: in bytes, or for {@link Limit#GUESTS} in connections
     */
    record LimitReached(NodeId server, Limit limit, long maximum) implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            String text = switch (limit) {
                case BACKLOG ->
                    "closed the connection to server {}: it does not read, and its backlog has reached the limit of {} bytes."
                            + " Check that server and the network. A higher -Xmx raises the limit";
                case FORWARDED ->
                    "refused a write from server {} with SYSTEMERROR: its waiting requests have reached the limit of {} bytes."
                            + " A higher -Xmx raises the limit";
                case FORWARDED_HEADERS ->
                    "closed the connection to server {}: its waiting requests have reached the limit of {} bytes."
                            + " Lower its globalOutstandingLimit, or raise -Xmx on this server";
                case GUESTS ->
                    "closed the connection to server {}: it is no member, and {} such servers are connected already."
                            + " Add new servers to the members one after the other";
            };
            return LogLine.warn(text, server.value(), maximum).limitedPer(limit.name());
        }
    }

    /** The journal takes no records. This server has no role until it does. */
    record Withdrawn() implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "the journal takes no records, so the disk is full or does not respond: this server leaves its"
                            + " clients and the elections to the others until that changes. Check the disk");
        }
    }

    /** The history of an elected leader contradicts that of this server, and no quorum follows that leader yet. */
    record LeaderRefused(String conflict) implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                            "refusing the elected leader, because the histories have diverged after a rollback of disks: {}."
                                    + " Both keep their data until one side has a quorum. If voters are down, start them",
                            conflict)
                    .limited();
        }
    }

    /** The snapshot from a leader of Apache ZooKeeper lacks an ACL at NEWLEADER. */
    record IncompleteState(String path) implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                            "the leader's snapshot lacks the ACL of {}, so this server waits for its transaction. If this repeats, and getAcl"
                                    + " fails for that znode on the leader (ZOOKEEPER-4846), let a server lead on which it works, or delete the znode",
                            path)
                    .limited();
        }
    }

    /** The disk has lost transactions. This server copies the state of a leader and does not help to elect one before. */
    record DataLost() implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.error(
                    "the disk has lost data of this server: it copies everything from a leader that the others elect,"
                            + " and does not vote before");
        }
    }

    /**
     * This server has read its disk.
     *
     * @param znodes the number of znodes in the snapshot
     * @param lastZxid the last logged transaction; -1 without data
     */
    record Loaded(long snapshotZxid, int znodes, long lastZxid) implements ZabReplicaNote {
        @Override
        public LogLine logLine() {
            if (lastZxid < 0) {
                return LogLine.info("no data on disk yet");
            }
            return LogLine.info(
                    "loaded {} znodes at zxid 0x{}; the journal ends at zxid 0x{}",
                    znodes,
                    Long.toHexString(snapshotZxid),
                    Long.toHexString(lastZxid));
        }
    }
}
