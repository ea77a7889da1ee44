package synod.replica.zab;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.replica.wire.quorum.UnreadBytes;
import synod.service.zookeeper.commands.ZooKeeperCommands;

/** Bytes that a leader sends to this server: packets, and after a SNAP packet the whole state. */
final class LeaderStream {
    /** Receives the packets and the state. */
    interface Receiver {
        /** Receives a packet. Returns false if the connection was closed. */
        boolean onPacket(QuorumPacket packet) throws MalformedBytesException;

        /** Receives a piece of the state, as it is, before the state is complete. */
        void onStateBytes(Bytes piece);

        /** Receives the state that has followed a SNAP packet. */
        void onState(ZooKeeperCommands state);
    }

    private static final int SNAP = 15;

    final long connection;
    private final int maxBytes;
    private final Receiver receiver;
    private final UnreadBytes unread = new UnreadBytes();
    private @Nullable ImportedState state;
    private @Nullable SnapshotStreamReader snapshot;

    LeaderStream(long connection, int maxBytes, Receiver receiver) {
        this.connection = connection;
        this.maxBytes = maxBytes;
        this.receiver = receiver;
    }

    /**
     * Takes the next bytes.
     *
     * @throws MalformedBytesException if they do not follow the protocol; the connection must then be closed
     */
    void accept(Bytes received) throws MalformedBytesException {
        Bytes rest = unread.join(received);
        while (rest.length() > 0) {
            SnapshotStreamReader reader = snapshot;
            ImportedState importing = state;
            if (reader != null && importing != null) {
                int used = reader.accept(rest);
                if (used > 0) {
                    receiver.onStateBytes(rest.slice(0, used));
                }
                rest = rest.slice(used, rest.length() - used);
                if (reader.isComplete()) {
                    snapshot = null;
                    state = null;
                    receiver.onState(importing.finish());
                }
                continue;
            }
            int size = QuorumPacket.size(rest, maxBytes);
            if (size < 0) {
                break;
            }
            // Copy the packet: a transaction in the history must not keep the whole buffer.
            QuorumPacket packet = QuorumPacket.read(rest.slice(0, size).compact());
            rest = rest.slice(size, rest.length() - size);
            if (packet.type() == SNAP) {
                state = new ImportedState(packet.zxid());
                snapshot = new SnapshotStreamReader(state, maxBytes);
            }
            if (!receiver.onPacket(packet)) {
                return;
            }
        }
        unread.keep(rest);
    }
}
