package synod.replica;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Lineage;
import synod.replica.log.UnusableStateException;
import synod.replica.wire.peer.LineageCodec;
import synod.replica.wire.peer.ValueCodec;

/** Reads the members and the lineage that the log of Multi-Paxos has stored in a snapshot. */
public final class SnapshotMembers {
    private SnapshotMembers() {}

    /** Returns the last chosen membership in the state of the log; null for the first one. */
    public static @Nullable ChosenMembership chosenIn(Bytes logState) {
        try {
            return logState.length() == 0 ? null : ValueCodec.decodeChosen(new ByteReader(logState));
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("the members in the snapshot cannot be read (" + e.getMessage()
                    + "): another version of Synod wrote it; start that version");
        }
    }

    /** Returns the lineage in the state of the log; null in a seed, and below the fifth feature level. */
    public static @Nullable Lineage lineageIn(Bytes logState) {
        if (logState.length() == 0) {
            return null;
        }
        try {
            ByteReader in = new ByteReader(logState);
            ValueCodec.decodeChosen(in);
            return in.remaining() == 0 ? null : LineageCodec.decode(in);
        } catch (MalformedBytesException e) {
            throw new UnusableStateException("the lineage in the snapshot cannot be read (" + e.getMessage()
                    + "): another version of Synod wrote it; start that version");
        }
    }
}
