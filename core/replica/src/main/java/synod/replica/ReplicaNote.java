package synod.replica;

import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.members.MemberPolicy;

/** Facts about a server's start and about the clients that it serves. */
public sealed interface ReplicaNote extends Note {
    /**
     * The snapshot was loaded and the journal was read. The slots of the journal are applied later, when they are known to be
     * chosen.
     *
     * @param snapshotSlot the last slot in the snapshot; 0 without a snapshot
     * @param journalSlot the last slot in the journal, or {@code snapshotSlot} if the journal has no newer one
     * @param zxid of the snapshot
     * @param znodes in the snapshot
     * @param sessions in the snapshot
     */
    record Restored(long snapshotSlot, long journalSlot, long zxid, int znodes, int sessions) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            long waiting = journalSlot - snapshotSlot;
            if (snapshotSlot > 0) {
                return LogLine.info(
                        "loaded the snapshot of slot {} ({} znodes, {} sessions, zxid 0x{}); the journal has {}",
                        snapshotSlot,
                        znodes,
                        sessions,
                        Long.toHexString(zxid),
                        waiting == 0 ? "no newer slots" : waiting + " newer slots to replay");
            }
            return waiting > 0
                    ? LogLine.info("no snapshot yet; the journal has {} slots to replay", waiting)
                    : LogLine.info("no data on disk yet");
        }
    }

    /** Clients are served: there is a leader, and this server has caught up with it. */
    record Serving(NodeId leader) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            // The host logs outages, because their text depends on earlier notes.
            return LogLine.NONE;
        }
    }

    /** Clients are sent away: there has been no leader for {@code nanos}. */
    record NotServing(long nanos) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            // The host logs outages, because their text depends on earlier notes.
            return LogLine.NONE;
        }
    }

    /** No clients are served: this server hears a leader, but its state is too old. */
    record TooFarBehind() implements ReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "too far behind the leader for any client: this server is not ready until it has caught up");
        }
    }

    /** Clients are sent away one after the other: this server was removed from the ensemble. */
    record Removed() implements ReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "this server is no member of the ensemble and serves no clients. If it is being added, wait. If it was removed,"
                            + " you can stop it when synod member wait has ended. Otherwise add it with synod member add. With "
                            + MemberPolicy.ZOOKEEPER_LINE + " on all servers, it serves before that");
        }
    }

    /**
     * Clients are sent away: this server hears the leader, but for {@code nanos} the leader has not heard this server. It
     * makes a new connection to the leader.
     */
    record NotHeard(NodeId leader, long nanos) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            // The host logs outages, because their text depends on earlier notes.
            return LogLine.NONE;
        }
    }

    /** This server renews a link that is open but has carried nothing for {@code nanos}. */
    record SilentLink(NodeId peer, long nanos) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "the connection to server {} is open, but has carried nothing for {} s: connecting again."
                            + " Check that server, and any proxy or firewall between the servers",
                    peer.value(),
                    nanos / 1_000_000_000L);
        }
    }

    /** This server renews its link to the leader, to discard reports about sessions that have waited in it for too long. */
    record CongestedLink(NodeId leader) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "the leader, server {}, has not answered a session report for longer than a session timeout: connecting again."
                            + " Check the bandwidth between the servers",
                    leader.value());
        }
    }

    /**
     * This leader gives leadership to another voter because of its disk.
     *
     * @param isShort true if the disk is almost full; otherwise it is slow
     * @param ownMicros the duration of an fsync here
     * @param otherMicros the duration of an fsync on the other server
     */
    record LeaderHasBadDisk(NodeId to, boolean isShort, long ownMicros, long otherMicros) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            if (isShort) {
                return LogLine.warn(
                        "handing over leadership to server {}: the disk of this server is almost full. Free disk space",
                        to.value());
            }
            return LogLine.warn(
                    "handing over leadership to server {}: an fsync takes {} ms here and {} ms there. Check the disk",
                    to.value(),
                    ownMicros / 1000,
                    otherMicros / 1000);
        }
    }

    /** Clients that only read are served: there has been no leader for {@code nanos}. */
    record ReadOnly(long nanos) implements ReplicaNote {
        @Override
        public LogLine logLine() {
            return LogLine.warn(
                    "no leader for {} ms: serving only clients that accept a read-only server", nanos / 1_000_000);
        }
    }
}
