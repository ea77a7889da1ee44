package synod.replica.wire.quorum;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.zab.ElectionVote;
import synod.zab.Message;
import synod.zab.ServerState;
import synod.zab.ZabMembers;
import synod.zab.Zxid;

/**
 * Converts the votes of ZooKeeper's elections to frames, and back.
 *
 * <pre>
 * int length | int state | long leader | long zxid | long round | long peerEpoch | int version | int length, members
 * </pre>
 *
 * <p>The first length counts the bytes after it. Releases before 3.5 leave out the last fields. Synod's servers append a
 * {@link ServerTag}.
 *
 * <p>The report of a switch has a state of its own, zeros in the other fields, and the {@link ProtocolSwitch} after them.
 * {@link ElectionMessage.SyncState} has the same form, with two booleans. Apache ZooKeeper ignores a frame with an unknown state.
 */
public final class NotificationCodec {
    /** Maximum length of a frame without its length. */
    public static final int MAX_BYTES = 524_288;

    private static final int FORMAT = 2;
    private static final int SWITCHED = 0x5359;
    private static final int SYNC_STATE = 0x535a;
    private static final int OLDEST_BYTES = 28;
    private static final int SHORT_BYTES = 40;
    private static final ServerState[] STATES = {
        ServerState.LOOKING, ServerState.FOLLOWING, ServerState.LEADING, ServerState.OBSERVING
    };

    private NotificationCodec() {}

    /** Returns the frame with its length. A vote must have members: ZooKeeper stops its elections after one without them. */
    public static Bytes encode(ElectionMessage message) {
        if (message instanceof ElectionMessage.Vote vote) {
            return encodeVote(vote.notification(), vote.tag());
        }
        if (message instanceof ElectionMessage.SyncState sync) {
            ByteWriter flags = new ByteWriter(2);
            flags.writeBoolean(sync.isInSync());
            flags.writeBoolean(sync.wantsAnswer());
            return encodeOwn(SYNC_STATE, flags.toBytes());
        }
        return encodeOwn(SWITCHED, ((ElectionMessage.Switched) message).change().encoded());
    }

    private static Bytes encodeOwn(int state, Bytes body) {
        ByteWriter out = new ByteWriter(Integer.BYTES + SHORT_BYTES + body.length());
        out.writeInt(SHORT_BYTES + body.length());
        out.writeInt(state);
        out.write(Bytes.wrap(new byte[SHORT_BYTES - Integer.BYTES]));
        out.write(body);
        return out.toBytes();
    }

    private static Bytes encodeVote(Message.Notification message, @Nullable ServerTag tag) {
        Bytes members = MembersText.encode(Objects.requireNonNull(message.members()));
        ElectionVote vote = message.vote();
        ByteWriter out = new ByteWriter(SHORT_BYTES + 2 * Integer.BYTES + members.length());
        int start = out.reserveInt();
        out.writeInt(number(message.state()));
        out.writeLong(vote.leader());
        out.writeLong(vote.zxid());
        out.writeLong(vote.round());
        out.writeLong(vote.peerEpoch());
        out.writeInt(FORMAT);
        out.writeSized(members);
        if (tag != null) {
            tag.write(out);
        }
        out.setInt(start, out.length() - Integer.BYTES);
        return out.toBytes();
    }

    private static int number(ServerState state) {
        return switch (state) {
            case LOOKING -> 0;
            case FOLLOWING -> 1;
            case LEADING -> 2;
            case OBSERVING -> 3;
        };
    }

    /**
     * Converts a frame without its length.
     *
     * @throws MalformedBytesException if it is no message. This must not end the connection (ZOOKEEPER-3769)
     */
    public static ElectionMessage decode(Bytes frame) throws MalformedBytesException {
        ByteReader in = new ByteReader(frame);
        int state = in.readInt();
        long leader = in.readLong();
        long zxid = in.readLong();
        long round = in.readLong();
        boolean isOldest = frame.length() == OLDEST_BYTES;
        long peerEpoch = isOldest ? Zxid.epoch(zxid) : in.readLong();
        int format = isOldest ? 0 : in.readInt();
        if (state == SWITCHED) {
            return new ElectionMessage.Switched(ProtocolSwitch.decode(in.readBytes(in.remaining())));
        }
        if (state == SYNC_STATE) {
            return new ElectionMessage.SyncState(in.readBoolean(), in.readBoolean());
        }
        if (state < 0 || state >= STATES.length) {
            throw new MalformedBytesException("a vote has the state " + state);
        }
        ZabMembers members = format >= FORMAT && in.remaining() > 0 ? MembersText.decode(in.readSized()) : null;
        ElectionVote vote = new ElectionVote(leader, zxid, round, peerEpoch);
        return new ElectionMessage.Vote(new Message.Notification(STATES[state], vote, members), ServerTag.read(in));
    }
}
