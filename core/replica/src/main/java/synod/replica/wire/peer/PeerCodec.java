package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.Health;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.multipaxos.AskerVote;
import synod.multipaxos.ChangeMode;
import synod.paxos.Ballot;
import synod.replica.wire.peer.PeerMessage.MembersAnswer.Verdict;

/** Encodes and decodes messages between servers. */
public final class PeerCodec {
    private static final int SUBMIT = 101;
    private static final int TOUCHES = 102;
    private static final int BARRIER = 103;
    private static final int BARRIER_REPLY = 104;
    private static final int SNAPSHOT_REQUEST = 105;
    private static final int SNAPSHOT_CHUNK = 106;
    private static final int STATE_DIGEST = 107;
    private static final int SEND_AGAIN = 108;
    private static final int FINISH_UPGRADE = 109;
    private static final int CHANGE_MEMBERS = 110;
    private static final int MEMBERS_ANSWER = 111;
    private static final int LISTED_SERVERS = 112;
    private static final int TRANSFER = 113;
    private static final int SERVER_REPORT = 114;
    private static final int LIMITS = 115;
    private static final int PROGRESS = 116;
    private static final int SWITCH_REPORT = 117;
    private static final int DIGEST_REQUEST = 118;
    private static final int DIGEST_REPLY = 119;
    private static final int SILENT_SESSIONS = 120;
    private static final int QUORUM_BARRIER = 121;
    private static final int LEADER_MISSED = 122;
    private static final int PROGRESS_WITH_HEALTH = 123;
    private static final int PAXOS_WITH_LINEAGE = 124;
    private static final int COPY_REPORT = 125;
    private static final int ROUTINE_BARRIER = 126;
    private static final int OVERTAKEN = 127;
    private static final int FOREIGN_VOTER = 128;
    private static final int PORTS = 129;
    private static final int PRIORITY = 130;
    private static final int RENEWAL = 131;
    private static final int BARRIER_WITH_VOTE = 132;

    /** The index is the number on the wire. */
    private static final List<PeerState> STATES = List.of(
            PeerState.REPLICATING,
            PeerState.FROM_JOURNAL,
            PeerState.FROM_SNAPSHOT,
            PeerState.UNABLE_TO_WRITE,
            PeerState.OUT_OF_SPACE);

    /** The position is the code. */
    private static final List<ChangeMode> CHANGE_MODES =
            List.of(ChangeMode.PROPOSE, ChangeMode.CHECK, ChangeMode.PROPOSE_WITH_QUORUM);

    private PeerCodec() {}

    /** Returns true if both are one message. The log wraps a message of Multi-Paxos again for each peer. */
    @SuppressWarnings("ReferenceEquality") // A comparison of the content would cost as much as the encoding.
    public static boolean isSame(PeerMessage one, PeerMessage other) {
        if (one instanceof PeerMessage.Paxos first && other instanceof PeerMessage.Paxos second) {
            return first.message() == second.message() && first.lineageId() == second.lineageId();
        }
        return one == other;
    }

    /** Appends a message. */
    public static void encode(PeerMessage message, ByteWriter out) {
        switch (message) {
            case PeerMessage.Paxos paxos -> write(paxos, out);
            case PeerMessage.Submit submit -> {
                out.writeByte(SUBMIT);
                out.writeSized(submit.requestBatch());
            }
            case PeerMessage.Barrier barrier -> {
                out.writeByte(BARRIER);
                out.writeLong(barrier.token());
            }
            case PeerMessage.QuorumBarrier barrier -> write(barrier, out);
            case PeerMessage.Renewal renewal -> {
                write(RENEWAL, renewal.token(), renewal.session(), out);
                out.writeLong(renewal.attachment());
            }
            case PeerMessage.BarrierReply reply -> write(BARRIER_REPLY, reply.token(), reply.slot(), out);
            case PeerMessage.Touches touches -> write(touches, out);
            case PeerMessage.Progress progress -> write(progress, out);
            case PeerMessage.SnapshotRequest request -> write(request, out);
            case PeerMessage.SnapshotChunk chunk -> write(chunk, out);
            case PeerMessage.StateDigest digest -> write(STATE_DIGEST, digest.slot(), digest.digest(), out);
            case PeerMessage.Limits limits -> write(limits, out);
            case PeerMessage.CopyReport report -> write(report, out);
            case PeerMessage.Overtaken report -> write(report, out);
            case PeerMessage.ForeignVoter report -> write(report, out);
            case PeerMessage.Ports ports -> write(ports, out);
            case PeerMessage.LeaderMissed _ -> out.writeByte(LEADER_MISSED);
            case PeerMessage.SendAgain _ -> out.writeByte(SEND_AGAIN);
            case PeerMessage.FinishUpgrade _ -> out.writeByte(FINISH_UPGRADE);
            case PeerMessage.SilentSessions silent -> write(silent, out);
            case PeerMessage.DigestRequest _ -> out.writeByte(DIGEST_REQUEST);
            case PeerMessage.DigestReply reply -> write(DIGEST_REPLY, reply.slot(), reply.digest(), out);
            case PeerMessage.ChangeMembers change -> write(change, out);
            case PeerMessage.MembersAnswer answer -> {
                out.writeByte(MEMBERS_ANSWER);
                out.writeLong(answer.token());
                out.writeByte(answer.verdict().code());
            }
            case PeerMessage.ListedServers listed -> {
                out.writeByte(LISTED_SERVERS);
                out.writeSized(listed.text());
            }
            case PeerMessage.ServerReport report -> write(report, out);
            case PeerMessage.SwitchReport report -> write(report, out);
            case PeerMessage.Transfer transfer -> write(transfer, out);
            case PeerMessage.Priority priority -> write(priority, out);
        }
    }

    private static void write(PeerMessage.Priority priority, ByteWriter out) {
        out.writeByte(PRIORITY);
        priority.message().encode(out);
    }

    private static void write(PeerMessage.Transfer transfer, ByteWriter out) {
        NodeId to = transfer.to();
        out.writeByte(TRANSFER);
        out.writeBoolean(to != null);
        if (to != null) {
            Fields.writeNode(to, out);
        }
    }

    private static void write(PeerMessage.Paxos paxos, ByteWriter out) {
        Ballot lineageId = paxos.lineageId();
        if (lineageId != null) {
            out.writeByte(PAXOS_WITH_LINEAGE);
            Fields.writeBallot(lineageId, out);
        }
        PaxosCodec.encode(paxos.message(), out);
    }

    private static void write(PeerMessage.Overtaken report, ByteWriter out) {
        out.writeByte(OVERTAKEN);
        Fields.writeNode(report.voter(), out);
        out.writeLong(report.membersVersion());
        out.writeBoolean(report.lacksChange());
        out.writeBoolean(report.hasCommonList());
    }

    private static void write(PeerMessage.ForeignVoter report, ByteWriter out) {
        out.writeByte(FOREIGN_VOTER);
        Fields.writeNode(report.voter(), out);
        out.writeBoolean(report.hasSameList());
    }

    private static void write(PeerMessage.Ports ports, ByteWriter out) {
        out.writeByte(PORTS);
        out.writeInt(ports.admin());
        out.writeBoolean(ports.isAdminLocal());
        out.writeInt(ports.locks());
        out.writeSized(ports.key());
    }

    private static PeerMessage.Ports decodePorts(ByteReader in) throws MalformedBytesException {
        PeerMessage.Ports ports = new PeerMessage.Ports(
                in.readInt(), Fields.readFlag(in), in.readInt(), in.readSized().compact());
        if ((ports.admin() | ports.locks()) >>> Short.SIZE != 0
                || ports.key().length() != PeerMessage.Ports.KEY_BYTES) {
            throw new MalformedBytesException("the ports " + ports.admin() + " and " + ports.locks() + " with a key of "
                    + ports.key().length() + " bytes");
        }
        return ports;
    }

    private static void write(PeerMessage.CopyReport report, ByteWriter out) {
        out.writeByte(COPY_REPORT);
        out.writeLong(report.lastSlot());
        out.writeLong(report.highestSlot());
        out.writeBoolean(report.hasCluster());
        out.writeBoolean(report.isVoting());
        out.writeBoolean(report.hasQuorum());
    }

    private static void write(int kind, long first, long second, ByteWriter out) {
        out.writeByte(kind);
        out.writeLong(first);
        out.writeLong(second);
    }

    private static void write(PeerMessage.ChangeMembers change, ByteWriter out) {
        out.writeByte(CHANGE_MEMBERS);
        out.writeLong(change.token());
        out.writeByte(CHANGE_MODES.indexOf(change.mode()));
        out.writeLong(change.replacedSlot());
        ValueCodec.encode(change.members(), out);
    }

    private static ChangeMode readChangeMode(ByteReader in) throws MalformedBytesException {
        int code = in.readByte();
        if (code < 0 || code >= CHANGE_MODES.size()) {
            throw new MalformedBytesException("a change of the members has the unknown mode " + code);
        }
        return CHANGE_MODES.get(code);
    }

    private static void write(PeerMessage.ServerReport report, ByteWriter out) {
        out.writeByte(SERVER_REPORT);
        out.writeBoolean(report.isShort());
        out.writeBoolean(report.isSick());
        out.writeLong(report.fsyncMicros());
        out.writeLong(report.backupMillis());
    }

    private static void write(PeerMessage.SwitchReport report, ByteWriter out) {
        out.writeByte(SWITCH_REPORT);
        out.writeLong(report.diskId());
        out.writeBoolean(report.isInSync());
        out.writeBoolean(report.knowsMembers());
        out.writeBoolean(report.hasStoredSwitch());
    }

    private static void write(PeerMessage.Progress progress, ByteWriter out) {
        Health.Report health = progress.health();
        out.writeByte(health == null ? PROGRESS : PROGRESS_WITH_HEALTH);
        out.writeLong(progress.appliedSlot());
        out.writeLong(progress.completeSlot());
        out.writeBoolean(progress.isVoting());
        out.writeBoolean(progress.isFileNew());
        out.writeLong(progress.requestNanos());
        out.writeBoolean(progress.isCatchingUp());
        out.writeSized(progress.release());
        if (health != null) {
            out.writeByte(STATES.indexOf(health.state()));
            Fields.writeNodes(health.heard(), out);
        }
    }

    private static PeerMessage.Progress readProgress(ByteReader in, boolean hasHealth) throws MalformedBytesException {
        return new PeerMessage.Progress(
                Fields.readNatural(in),
                Fields.readNatural(in),
                Fields.readFlag(in),
                Fields.readFlag(in),
                Fields.readNatural(in),
                Fields.readFlag(in),
                readText(in),
                hasHealth ? readHealth(in) : null);
    }

    private static Health.Report readHealth(ByteReader in) throws MalformedBytesException {
        int state = in.readByte();
        if (state < 0 || state >= STATES.size()) {
            throw new MalformedBytesException("unknown state of a server: " + state);
        }
        return new Health.Report(STATES.get(state), Fields.readNodes(in));
    }

    private static void write(PeerMessage.Touches touches, ByteWriter out) {
        out.writeByte(TOUCHES);
        writeSessions(touches, out);
    }

    private static void write(PeerMessage.QuorumBarrier barrier, ByteWriter out) {
        AskerVote vote = barrier.vote();
        out.writeByte(vote != null ? BARRIER_WITH_VOTE : barrier.mayWait() ? ROUTINE_BARRIER : QUORUM_BARRIER);
        out.writeLong(barrier.token());
        writeSessions(barrier.touches(), out);
        if (vote != null) {
            Ballot lineageId = vote.lineageId();
            Fields.writeBallot(vote.ballot(), out);
            Fields.writeNumbers(vote.generations(), out);
            out.writeBoolean(lineageId != null);
            if (lineageId != null) {
                Fields.writeBallot(lineageId, out);
            }
        }
    }

    private static PeerMessage decodeBarrier(int kind, ByteReader in) throws MalformedBytesException {
        long token = in.readLong();
        PeerMessage.Touches touches = decodeTouches(in);
        AskerVote vote = kind == BARRIER_WITH_VOTE
                ? new AskerVote(
                        Fields.readBallot(in),
                        Fields.readNumbers(in),
                        Fields.readFlag(in) ? Fields.readBallot(in) : null)
                : null;
        return new PeerMessage.QuorumBarrier(token, touches, kind == ROUTINE_BARRIER, vote);
    }

    private static void writeSessions(PeerMessage.Touches touches, ByteWriter out) {
        out.writeInt(touches.sessions().length);
        for (long session : touches.sessions()) {
            out.writeLong(session);
        }
    }

    private static void write(PeerMessage.SilentSessions silent, ByteWriter out) {
        out.writeByte(SILENT_SESSIONS);
        out.writeLong(silent.leadership());
        out.writeInt(silent.entries().size());
        for (PeerMessage.SilentSessions.Silence entry : silent.entries()) {
            out.writeLong(entry.session());
            out.writeLong(entry.attachment());
            out.writeLong(entry.silentMillis());
        }
    }

    private static void write(PeerMessage.Limits limits, ByteWriter out) {
        out.writeByte(LIMITS);
        out.writeBoolean(limits.isAnswer());
        out.writeInt(limits.entries().size());
        for (PeerMessage.Limits.Entry entry : limits.entries()) {
            out.writeSized(entry.name());
            out.writeLong(entry.value());
        }
    }

    private static void write(PeerMessage.SnapshotRequest request, ByteWriter out) {
        out.writeByte(SNAPSHOT_REQUEST);
        out.writeLong(request.slot());
        out.writeLong(request.offset());
        out.writeInt(request.max());
    }

    private static void write(PeerMessage.SnapshotChunk chunk, ByteWriter out) {
        out.writeByte(SNAPSHOT_CHUNK);
        out.writeLong(chunk.slot());
        out.writeLong(chunk.offset());
        out.writeLong(chunk.total());
        out.writeSized(chunk.bytes());
    }

    /**
     * Decodes a byte string that contains exactly one message. Payloads are slices of it.
     *
     * @throws MalformedBytesException if it does not
     */
    public static PeerMessage decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        PeerMessage message = decode(in);
        in.end();
        return message;
    }

    private static PeerMessage decode(ByteReader in) throws MalformedBytesException {
        int kind = in.readByte();
        return switch (kind) {
            case SUBMIT -> new PeerMessage.Submit(in.readSized());
            case TOUCHES -> decodeTouches(in);
            case QUORUM_BARRIER, ROUTINE_BARRIER, BARRIER_WITH_VOTE -> decodeBarrier(kind, in);
            case BARRIER -> new PeerMessage.Barrier(in.readLong());
            case RENEWAL -> new PeerMessage.Renewal(in.readLong(), in.readLong(), in.readLong());
            case BARRIER_REPLY -> new PeerMessage.BarrierReply(in.readLong(), in.readLong());
            case SNAPSHOT_REQUEST ->
                new PeerMessage.SnapshotRequest(Fields.readSlot(in), Fields.readNatural(in), readMax(in));
            case SNAPSHOT_CHUNK -> decodeChunk(in);
            case STATE_DIGEST -> new PeerMessage.StateDigest(Fields.readSlot(in), in.readLong());
            case LIMITS -> decodeLimits(in);
            case COPY_REPORT ->
                new PeerMessage.CopyReport(
                        Fields.readNatural(in),
                        Fields.readNatural(in),
                        Fields.readFlag(in),
                        Fields.readFlag(in),
                        Fields.readFlag(in));
            case OVERTAKEN -> decodeOvertaken(in);
            case FOREIGN_VOTER -> new PeerMessage.ForeignVoter(Fields.readNode(in), Fields.readFlag(in));
            case PORTS -> decodePorts(in);
            case PRIORITY -> new PeerMessage.Priority(PriorityMessage.decode(in));
            case LEADER_MISSED -> new PeerMessage.LeaderMissed();
            case SEND_AGAIN -> new PeerMessage.SendAgain();
            case FINISH_UPGRADE -> new PeerMessage.FinishUpgrade();
            case SILENT_SESSIONS -> decodeSilentSessions(in);
            case DIGEST_REQUEST -> new PeerMessage.DigestRequest();
            case DIGEST_REPLY -> new PeerMessage.DigestReply(in.readLong(), in.readLong());
            case CHANGE_MEMBERS ->
                new PeerMessage.ChangeMembers(
                        in.readLong(), readChangeMode(in), Fields.readNatural(in), ValueCodec.decodeConfiguration(in));
            case MEMBERS_ANSWER -> new PeerMessage.MembersAnswer(in.readLong(), readVerdict(in));
            case LISTED_SERVERS -> new PeerMessage.ListedServers(readText(in));
            case SERVER_REPORT ->
                new PeerMessage.ServerReport(
                        Fields.readFlag(in), Fields.readFlag(in), Fields.readNatural(in), Fields.readNatural(in));
            case SWITCH_REPORT ->
                new PeerMessage.SwitchReport(
                        in.readLong(), Fields.readFlag(in), Fields.readFlag(in), Fields.readFlag(in));
            case PROGRESS, PROGRESS_WITH_HEALTH -> readProgress(in, kind == PROGRESS_WITH_HEALTH);
            case TRANSFER -> new PeerMessage.Transfer(Fields.readFlag(in) ? Fields.readNode(in) : null);
            case PAXOS_WITH_LINEAGE -> {
                Ballot lineageId = Fields.readBallot(in);
                yield new PeerMessage.Paxos(PaxosCodec.decode(in.readByte(), in), lineageId);
            }
            default -> new PeerMessage.Paxos(PaxosCodec.decode(kind, in));
        };
    }

    private static PeerMessage decodeOvertaken(ByteReader in) throws MalformedBytesException {
        return new PeerMessage.Overtaken(
                Fields.readNode(in), Fields.readNatural(in), Fields.readFlag(in), Fields.readFlag(in));
    }

    private static PeerMessage.Touches decodeTouches(ByteReader in) throws MalformedBytesException {
        long[] sessions = new long[in.readCount(Long.BYTES)];
        for (int i = 0; i < sessions.length; i++) {
            sessions[i] = in.readLong();
        }
        return new PeerMessage.Touches(sessions);
    }

    private static PeerMessage decodeSilentSessions(ByteReader in) throws MalformedBytesException {
        long leadership = Fields.readNatural(in);
        int count = in.readCount(3 * Long.BYTES);
        if (count > PeerMessage.SilentSessions.MAX_ENTRIES) {
            throw new MalformedBytesException(count + " silent sessions in one message");
        }
        List<PeerMessage.SilentSessions.Silence> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(new PeerMessage.SilentSessions.Silence(in.readLong(), in.readLong(), Fields.readNatural(in)));
        }
        return new PeerMessage.SilentSessions(leadership, entries);
    }

    private static PeerMessage decodeLimits(ByteReader in) throws MalformedBytesException {
        boolean isAnswer = Fields.readFlag(in);
        int count = in.readCount(Integer.BYTES + Long.BYTES);
        if (count > PeerMessage.Limits.MAX_ENTRIES) {
            throw new MalformedBytesException(count + " limits in one message");
        }
        List<PeerMessage.Limits.Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(new PeerMessage.Limits.Entry(in.readSized().compact(), Fields.readNatural(in)));
        }
        return new PeerMessage.Limits(isAnswer, entries);
    }

    private static PeerMessage decodeChunk(ByteReader in) throws MalformedBytesException {
        long slot = Fields.readSlot(in);
        long offset = Fields.readNatural(in);
        long total = Fields.readNatural(in);
        Bytes bytes = in.readSized();
        if (offset > total - bytes.length()) {
            throw new MalformedBytesException("a piece of " + bytes.length() + " bytes at " + offset + " of " + total);
        }
        return new PeerMessage.SnapshotChunk(slot, offset, total, bytes);
    }

    private static Verdict readVerdict(ByteReader in) throws MalformedBytesException {
        int code = in.readByte();
        for (Verdict verdict : Verdict.values()) {
            if (verdict.code() == code) {
                return verdict;
            }
        }
        throw new MalformedBytesException("unknown verdict: " + code);
    }

    private static Bytes readText(ByteReader in) throws MalformedBytesException {
        Bytes text = in.readSized();
        if (text.length() > Membership.MAX_ADDRESSES) {
            throw new MalformedBytesException("a text of " + text.length() + " bytes");
        }
        return text.compact();
    }

    private static int readMax(ByteReader in) throws MalformedBytesException {
        int max = in.readInt();
        if (max < 0) {
            throw new MalformedBytesException("a negative length: " + max);
        }
        return max;
    }
}
