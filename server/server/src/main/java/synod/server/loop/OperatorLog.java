package synod.server.loop;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.ReplicaNote;
import synod.replica.Status;
import synod.replica.log.LogNote;
import synod.replica.members.MemberChanges;
import synod.replica.members.MembersNote;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.zab.ZabReplicaNote;
import synod.service.flow.AdmissionNote;
import synod.service.locks.master.BusyNode;
import synod.service.locks.master.CellDelayNote;
import synod.service.mirror.tasks.MirrorNote;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.tree.SoftLimit;
import synod.zab.ZabNote;

/** Log of the events that an operator needs to know. Routine notes are not logged. */
final class OperatorLog {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;
    private static final long CLIENT_AHEAD_INTERVAL_NANOS = 600_000_000_000L;

    private final LeadershipLog leadership;
    private final ZabLog zab = new ZabLog();
    private final boolean isAlone;
    private final MemoryLog memory = new MemoryLog();
    private final RateLimitedLog lineLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);
    private final RateLimitedLog clientAheadLimit = new RateLimitedLog(CLIENT_AHEAD_INTERVAL_NANOS);

    /** @param disconnectedVoters the other voters to which this server has no connection */
    OperatorLog(NodeId self, boolean isAlone, Supplier<List<NodeId>> disconnectedVoters) {
        this.leadership = new LeadershipLog(self, isAlone, disconnectedVoters);
        this.isAlone = isAlone;
    }

    /** Returns true if this server is the whole ensemble. */
    boolean isAlone() {
        return isAlone;
    }

    /** Logs a note, or ignores it if it is routine. */
    void onNote(Note note, long now) {
        // These switches have no default, so that a new note does not compile until it has a case.
        if (note instanceof ConsensusNote consensus) {
            onConsensus(consensus, now);
        } else if (note instanceof ReplicaNote replica) {
            onReplica(replica, now);
        } else if (note instanceof SnapshotNote snapshot) {
            onSnapshot(snapshot);
        } else if (note instanceof LogNote logNote) {
            onLog(logNote, now);
        } else if (note instanceof ClientNote client) {
            onClient(client, now);
        } else if (note instanceof AdmissionNote admission) {
            onAdmission(admission, now);
        } else if (note instanceof MembersNote members) {
            onMembers(members, now);
        } else if (note instanceof ZabNote zabNote) {
            zab.onNote(zabNote);
        } else if (note instanceof ZabReplicaNote zabNote) {
            zab.onNote(zabNote, now);
        } else if (note instanceof MirrorNote mirror) {
            (mirror.isWarning() ? log.atWarn() : log.atInfo()).log("{}", mirror.text());
        } else if (note instanceof CellDelayNote delay && delay.millis() > 0) {
            log.warn(
                    "the lock service grants no locks for {} s: after a fence, a promotion or a restore, former holders may rely on"
                            + " their locks for this long",
                    (delay.millis() + 999) / 1_000);
        } else if (note instanceof CellDelayNote) {
            log.info("the leases of the former holders of locks have ended");
        } else if (note instanceof BusyNode busy) {
            log.warn(
                    "changes of {} in the lock service caused {} events for clients in {} s. Locks are no message queue: change the"
                            + " node less often, or read it from fewer clients. \"synod locks usage\" shows the readers",
                    new String(busy.path().toArray(), StandardCharsets.UTF_8),
                    busy.events(),
                    busy.seconds());
        } else {
            log.info("{}", note);
        }
    }

    /** Logs why clients are not served, if they are not. Call it every few seconds. */
    void remind(Status status, long now) {
        leadership.remind(status, now);
    }

    private void onConsensus(ConsensusNote note, long now) {
        switch (note.kind()) {
            case ELECTED -> leadership.onElected((ConsensusNote.Elected) note, now);
            case STEPPED_DOWN -> leadership.onSteppedDown((ConsensusNote.SteppedDown) note);
            case LEADER_CHANGED -> leadership.onLeaderChanged((ConsensusNote.LeaderChanged) note, now);
            case RECOVERING -> onRecovering(now);
            case RECOVERED -> onRecovered((ConsensusNote.Recovered) note);
            case IGNORED -> onIgnored((ConsensusNote.Ignored) note, now);
            case CAMPAIGNING ->
                log.debug("asking for promises under ballot {}", ((ConsensusNote.Campaigning) note).ballot());
            case ENSEMBLE_FORMED ->
                log.info(
                        "this server belongs to ensemble {}",
                        Long.toHexString(((ConsensusNote.EnsembleFormed) note).ensembleId()));
            case NEEDS_SNAPSHOT -> {
                if (lineLimit.allows("snapshot", now) >= 0) {
                    log.info(
                            "too far behind to replay the log: fetching a snapshot from server {}. Clients must use"
                                    + " other servers meanwhile",
                            ((ConsensusNote.NeedsSnapshot) note).from().value());
                }
            }
            case TRANSFER_FAILED -> log.info("cannot hand over leadership: no other voter was ready in time");
            case SEED_REJECTED ->
                log.warn("ignored the seed: the ensemble exists already. This server copies its data from the other"
                        + " servers");
            case PROMISES_LOST ->
                log.error("lost promises on disk, and the other voters cannot replace them: this server does not vote."
                        + " Restore the ensemble from a backup");
            case VALUE_LOST -> onValueLost((ConsensusNote.ValueLost) note);
            case SLOT_REPAIRED ->
                log.info(
                        "repaired slot {}, which was damaged on this disk", ((ConsensusNote.SlotRepaired) note).slot());
            case MEMBERSHIP_CHANGED -> onMembership((ConsensusNote.MembershipChanged) note);
            case MEMBERSHIP_COMPLETE ->
                log.info("the change of the members is complete: servers that have left may be stopped now");
            // The leader is asked again and again while a new voter catches up.
            case MEMBERSHIP_CHANGE_REFUSED ->
                log.debug(
                        "refused a change of the members: {}",
                        text(((ConsensusNote.MembershipChangeRefused) note).reason()));
            case QUORUM_LOST, QUORUM_REGAINED, READ_READY, READ_REFUSED, PROPOSAL_DROPPED -> {}
        }
    }

    private static void onMembership(ConsensusNote.MembershipChanged changed) {
        log.info(
                "the ensemble has other members from slot {} on: voters {}, observers {}",
                changed.slot() + 1,
                changed.membership().voters().stream()
                        .map(voter -> voter.id().value())
                        .toList(),
                changed.membership().observers().stream().map(NodeId::value).toList());
    }

    private void onMembers(MembersNote note, long now) {
        switch (note.kind()) {
            case FILES_AGREE ->
                log.info(
                        "the configuration files of all voters list other servers: changing the members to\n{}",
                        ((MembersNote.FilesAgree) note).servers());
            case FILES_REFUSED -> {
                if (lineLimit.allows("files refused", now) >= 0) {
                    log.warn(
                            "cannot change the members as the configuration files say: {}. Start the missing servers, or"
                                    + " restore the files. Trying again",
                            text(((MembersNote.FilesRefused) note).outcome()));
                }
            }
            case FILE_WAITS -> {
                MembersNote.FileWaits waits = (MembersNote.FileWaits) note;
                log.atLevel(waits.isLate() ? Level.WARN : Level.INFO)
                        .log(
                                "the edited server lines have no effect yet, because the voters {} have other lines. Restart them with"
                                        + " the same lines, or stop them if they leave",
                                waits.others().stream().map(NodeId::value).toList());
            }
            case FILE_IGNORED ->
                log.info(
                        "the server lines in the configuration differ from the members and have no effect: {}. bin/synod member"
                                + " lists and changes the members",
                        text(((MembersNote.FileIgnored) note).reason()));
            case LIST_UNREADABLE -> {
                MembersNote.ListUnreadable list = (MembersNote.ListUnreadable) note;
                log.warn(
                        "cannot use the server lines of server {}: {}. Correct its configuration",
                        list.from().value(),
                        list.reason());
            }
        }
    }

    private static String text(MembersNote.IgnoreReason reason) {
        return switch (reason) {
            case OUTDATED -> "the members have changed since their last edit";
            case NOT_FOLLOWED -> "reconfigEnabled or synod.membership says so";
            case TOO_MANY_LEAVE ->
                "the servers that stay are no quorum. Keep the others running, and remove them with a command";
        };
    }

    private static String text(MemberChanges.Outcome outcome) {
        return switch (outcome) {
            case DONE, POSSIBLE -> "no reason";
            case IN_PROGRESS -> "an earlier change is not complete";
            case NO_QUORUM -> "no quorum of the new voters is connected, or one of them did not catch up in time";
            case CONFLICT -> "another change was faster";
            case UNKNOWN -> "the leader did not answer";
        };
    }

    private static String text(ConsensusNote.ChangeRefusal reason) {
        return switch (reason) {
            case NOT_LEADING -> "this server does not lead";
            case IN_PROGRESS -> "an earlier change is not complete";
            case NO_QUORUM -> "no quorum of the new voters is connected";
            case VOTER_BEHIND -> "a new voter is not connected, or has not caught up";
        };
    }

    private void onRecovering(long now) {
        leadership.onVoting(false);
        if (lineLimit.allows("recovering", now) >= 0) {
            log.warn(
                    "lost promises on disk: this server does not vote until recovery from the other voters is complete."
                            + " Keep the other servers running until then");
        }
    }

    private void onRecovered(ConsensusNote.Recovered recovered) {
        leadership.onVoting(true);
        log.info("this server votes again: recovery is complete up to slot {}", recovered.floor());
    }

    private void onIgnored(ConsensusNote.Ignored ignored, long now) {
        if (ignored.reason() == ConsensusNote.IgnoreReason.OTHER_INITIAL_STATE
                && lineLimit.allows("bootstrap", now) >= 0) {
            log.warn("cannot form the ensemble: this server and the first voter start with different data or different"
                    + " lists of voters. Give all voters the same server lines, and prepare all of them with"
                    + " bin/synod seed from the same file, or none");
        } else if (ignored.reason() == ConsensusNote.IgnoreReason.NOT_ADDED && lineLimit.allows("join", now) >= 0) {
            log.info("the ensemble exists, and this server is no member: waiting. Add it with bin/synod member add, or"
                    + " give all servers of the ensemble the same server lines");
        }
    }

    private static void onValueLost(ConsensusNote.ValueLost lost) {
        log.error(
                "the ensemble cannot continue: no server has the value of slot {}, which may have been chosen under"
                        + " ballot {}. Start the server whose disk has it, or restore the ensemble from a backup",
                lost.slot(),
                lost.ballot());
    }

    private static void onBadDisk(ReplicaNote.LeaderHasBadDisk bad) {
        if (bad.isShort()) {
            log.warn(
                    "handing over leadership to server {}: the disk of this server is almost full. Free disk space",
                    bad.to().value());
        } else {
            log.warn(
                    "handing over leadership to server {}: an fsync takes {} ms here and {} ms there. Check the disk",
                    bad.to().value(),
                    bad.ownMicros() / 1000,
                    bad.otherMicros() / 1000);
        }
    }

    private void onReplica(ReplicaNote note, long now) {
        switch (note.kind()) {
            case RESTORED -> onRestored((ReplicaNote.Restored) note);
            case SERVING -> leadership.onServing((ReplicaNote.Serving) note, now);
            case NOT_SERVING -> leadership.onNotServing((ReplicaNote.NotServing) note, now);
            case NOT_HEARD -> leadership.onNotHeard((ReplicaNote.NotHeard) note, now);
            case LEADER_HAS_BAD_DISK -> onBadDisk((ReplicaNote.LeaderHasBadDisk) note);
            case REMOVED -> leadership.onRemoved();
            case READ_ONLY ->
                log.warn(
                        "no leader for {} ms: serving only clients that accept a read-only server",
                        ((ReplicaNote.ReadOnly) note).nanos() / 1_000_000);
        }
    }

    private static void onSnapshot(SnapshotNote note) {
        switch (note.kind()) {
            case SNAPSHOT_SAVED -> log.info("saved a snapshot of slot {}", ((SnapshotNote.SnapshotSaved) note).slot());
            case SNAPSHOT_FETCHED -> {
                SnapshotNote.SnapshotFetched fetched = (SnapshotNote.SnapshotFetched) note;
                log.info(
                        "fetched a snapshot of slot {} ({} bytes) from server {}",
                        fetched.slot(),
                        fetched.length(),
                        fetched.from().value());
            }
            case SNAPSHOT_BEGUN, SNAPSHOT_ABANDONED, SNAPSHOT_FETCH_BEGUN -> log.debug("{}", note);
        }
    }

    private void onLog(LogNote note, long now) {
        switch (note.kind()) {
            case DIVERGED -> {
                LogNote.Diverged diverged = (LogNote.Diverged) note;
                log.error(
                        "WRONG DATA ON THIS SERVER: at slot {} its digest is {}, but a majority has {} (reported by"
                                + " server {}). It disconnects its clients and copies the data from the other servers",
                        diverged.slot(),
                        Long.toHexString(diverged.digest()),
                        Long.toHexString(diverged.majorityDigest()),
                        diverged.from().value());
            }
            case DIGESTS_DIFFER -> {
                LogNote.DigestsDiffer differ = (LogNote.DigestsDiffer) note;
                log.error(
                        "this server and server {} have different data at slot {} (digests {} and {}), and no majority"
                                + " shows which is right. Start the other servers, so that they can decide",
                        differ.peer().value(),
                        differ.slot(),
                        Long.toHexString(differ.mine()),
                        Long.toHexString(differ.theirs()));
            }
            case PEER_IGNORED -> {
                LogNote.PeerIgnored ignored = (LogNote.PeerIgnored) note;
                log.debug("ignored a message of server {}: {}", ignored.peer().value(), ignored.reason());
            }
            case LEVEL_RAISED -> onLevelRaised((LogNote.LevelRaised) note);
            case WRITES_WAIT -> {
                if (lineLimit.allows("log memory", now) >= 0) {
                    log.warn(
                            "writes wait until the disk has taken a snapshot or the journal: the memory for them is full,"
                                    + " and the log occupies {} MB. A larger -Xmx raises this limit",
                            ((LogNote.WritesWait) note).logBytes() / 1_000_000);
                }
            }
            case RENUMBERED -> log.debug("{}", note);
        }
    }

    private static void onLevelRaised(LogNote.LevelRaised raised) {
        if (raised.before() == FeatureLevel.NONE) {
            log.info("the ensemble begins with feature level {}", raised.level());
        } else {
            log.info(
                    "the ensemble has feature level {} now, before {}. Older releases cannot join it any more",
                    raised.level(),
                    raised.before());
        }
    }

    private void onClient(ClientNote note, long now) {
        switch (note.kind()) {
            case CLIENT_MALFORMED -> {
                if (lineLimit.allows("client", now) >= 0) {
                    log.warn("cannot read a request of a client: {}", ((ClientNote.ClientMalformed) note).reason());
                }
            }
            case CLIENT_AHEAD -> onClientAhead((ClientNote.ClientAhead) note, now);
            case SOFT_LIMIT_PASSED -> onSoftLimit(((ClientNote.SoftLimitPassed) note).limit(), now);
            case LIMIT_REACHED -> memory.onLimit((ClientNote.LimitReached) note, now);
            case DATA_LEVEL -> memory.onData((ClientNote.DataLevel) note);
            // SessionHistory logs the end of a session.
            case SESSION_SILENT, SESSION_EXPIRED, SESSION_CLOSED, CONNECTION_ENDED, ENSEMBLE_NAMED ->
                log.debug("{}", note);
            // The audit log has them.
            case AUDITED, EPHEMERALS_ENDED -> {}
        }
    }

    private void onAdmission(AdmissionNote note, long now) {
        switch (note.kind()) {
            case STEP_CHANGED -> {
                AdmissionNote.StepChanged changed = (AdmissionNote.StepChanged) note;
                log.warn(
                        "overload step {}, before {}: {} (load {} of 1). docs/operate/limits.md lists what waits in each step",
                        changed.step().number(),
                        changed.before().number(),
                        changed.step().includes(changed.before())
                                ? changed.signal().text()
                                : "the load has fallen",
                        Math.round(changed.load() * 100) / 100.0);
            }
            case SIGNAL_MISSING ->
                log.warn(
                        "cannot measure the load signal {} with this Java: it stays 0",
                        ((AdmissionNote.SignalMissing) note).signal());
            case LIMIT_REACHED -> {
                AdmissionNote.LimitReached reached = (AdmissionNote.LimitReached) note;
                log.info(
                        "the limit of {} {} for {} is reached: see {}= below /synod/limits",
                        reached.maximum(),
                        reached.measure().text(),
                        LimitNames.withoutHash(reached.limit()),
                        reached.measure().field());
            }
            case CLIENT_CLOSED -> {
                AdmissionNote.ClientClosed ended = (AdmissionNote.ClientClosed) note;
                if (lineLimit.allows("waited " + ended.principal(), now) >= 0) {
                    log.warn(
                            "closed a connection of {}: none of its {} requests could run for a whole session timeout",
                            LimitNames.withoutHash(ended.principal()),
                            ended.requests());
                }
            }
        }
    }

    private static void onRestored(ReplicaNote.Restored restored) {
        long waiting = restored.journalSlot() - restored.snapshotSlot();
        String journal = waiting == 0 ? "no newer slots" : waiting + " newer slots to replay";
        if (restored.snapshotSlot() > 0) {
            log.info(
                    "loaded the snapshot of slot {} ({} znodes, {} sessions, zxid 0x{}); the journal has {}",
                    restored.snapshotSlot(),
                    restored.znodes(),
                    restored.sessions(),
                    Long.toHexString(restored.zxid()),
                    journal);
        } else if (waiting > 0) {
            log.info("no snapshot yet; the journal has {} slots to replay", waiting);
        } else {
            log.info("no data on disk yet");
        }
    }

    /** Logs one line per address and 10 minutes, because the client retries all the time. */
    private void onClientAhead(ClientNote.ClientAhead ahead, long now) {
        String address = new String(ahead.address().toArray(), StandardCharsets.UTF_8);
        if (clientAheadLimit.allows(address, now) >= 0) {
            log.warn(
                    "refused a client from {}: it has seen zxid 0x{}, and this server has only applied 0x{}. This is normal"
                            + " while the server catches up. If it lasts, the client was connected to another ensemble, or"
                            + " this ensemble has lost or replaced its data: restart the client",
                    address,
                    Long.toHexString(ahead.seenZxid()),
                    Long.toHexString(ahead.zxid()));
        }
    }

    private void onSoftLimit(SoftLimit limit, long now) {
        if (lineLimit.allows("quota " + limit.path(), now) >= 0) {
            log.warn(
                    "{} exceeds its quota: {} znodes ({}), {} bytes of data ({}). Writes are still accepted",
                    limit.path(),
                    limit.count(),
                    limit(limit.mostCount()),
                    limit.bytes(),
                    limit(limit.mostBytes()));
        }
    }

    private static String limit(long limit) {
        return limit < 0 ? "no limit" : "limit " + limit;
    }
}
