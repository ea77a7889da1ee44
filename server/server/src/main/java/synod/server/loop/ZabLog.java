package synod.server.loop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.multipaxos.VoterList;
import synod.replica.migration.ProtocolEnd;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.zab.ZabReplicaNote;
import synod.zab.ZabMembers;
import synod.zab.ZabNote;

/** Log of the events of a node that uses ZAB, for the operator. */
final class ZabLog {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    private final RateLimitedLog limit = new RateLimitedLog(INTERVAL_NANOS);

    void onNote(ZabNote note) {
        switch (note.kind()) {
            case ELECTED ->
                log.debug(
                        "the election chose server {}",
                        ((ZabNote.Elected) note).leader().value());
            case ESTABLISHED -> log.info("elected as leader in epoch {}", ((ZabNote.Established) note).epoch());
            case IN_SYNC -> log.info("in sync with the leader of epoch {}", ((ZabNote.InSync) note).epoch());
            case LOOKING_AGAIN -> log.info("electing a leader: {}", ((ZabNote.LookingAgain) note).reason());
            case MEMBERS_ACTIVATED -> {
                ZabMembers members = ((ZabNote.MembersActivated) note).members();
                log.info(
                        "the members have version {}, with the voters {}",
                        Long.toHexString(members.version()),
                        VoterList.of(members.membership()));
            }
            case PEER_ERROR -> {
                ZabNote.PeerError error = (ZabNote.PeerError) note;
                log.warn(
                        "closed the connection to server {}: it violated rule {} of ZAB ({})",
                        error.peer().value(),
                        error.rule().id(),
                        error.details());
            }
            case PROPOSAL_DROPPED -> {
                // The client's connection ends with the leadership.
            }
        }
    }

    void onNote(ZabReplicaNote note, long now) {
        switch (note.kind()) {
            case MALFORMED -> {
                if (limit.allows("malformed", now) >= 0) {
                    log.warn(
                            "closed a connection between servers: {}. Check that only servers of this ensemble connect"
                                    + " to its ports",
                            ((ZabReplicaNote.Malformed) note).problem());
                }
            }
            case LOADED -> {
                ZabReplicaNote.Loaded loaded = (ZabReplicaNote.Loaded) note;
                if (loaded.lastZxid() < 0) {
                    log.info("no data on disk yet");
                } else {
                    log.info(
                            "loaded {} znodes at zxid 0x{}; the journal ends at zxid 0x{}",
                            loaded.znodes(),
                            Long.toHexString(loaded.snapshotZxid()),
                            Long.toHexString(loaded.lastZxid()));
                }
            }
            case LIMIT_REACHED -> onLimit((ZabReplicaNote.LimitReached) note, now);
            case DATA_LOST ->
                log.error(
                        "the disk has lost data of this server: it copies everything from a leader that the others elect,"
                                + " and does not vote before");
        }
    }

    private void onLimit(ZabReplicaNote.LimitReached reached, long now) {
        if (limit.allows(reached.limit().name(), now) < 0) {
            return;
        }
        String text = switch (reached.limit()) {
            case BACKLOG ->
                "closed the connection to server {}: it does not read, and its backlog has reached the limit of {} bytes."
                        + " Check that server and the network. A higher -Xmx raises the limit";
            case FORWARDED ->
                "refused a write from server {} with THROTTLEDOP: its waiting requests have reached the limit of {} bytes."
                        + " A higher -Xmx raises the limit";
            case FORWARDED_HEADERS ->
                "closed the connection to server {}: its waiting requests have reached the limit of {} bytes."
                        + " Lower its globalOutstandingLimit, or raise -Xmx on this server";
            case GUESTS ->
                "closed the connection to server {}: it is no member, and {} such servers are connected already."
                        + " Add new servers to the members one after the other";
        };
        log.warn(text, reached.server().value(), reached.maximum());
    }

    static void onSwitch(ProtocolEnd end) {
        String to = end.change().to() == ServerProtocol.ZAB ? "ZAB" : "Multi-Paxos";
        String zxid = Long.toHexString(end.change().zxid());
        if (end.isNamed() && end.state() != null) {
            log.info("switching to {} at zxid 0x{}", to, zxid);
        } else {
            log.warn(
                    "the ensemble has switched to {} at zxid 0x{} without this server. It copies the data from the"
                            + " others. Its earlier files get the prefix old-: delete them when it serves clients",
                    to,
                    zxid);
        }
    }

    static void onOtherPorts() {
        log.error("the new members have other ports for this server: restart it, so that it listens on them");
    }
}
