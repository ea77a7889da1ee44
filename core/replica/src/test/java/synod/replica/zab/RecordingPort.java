package synod.replica.zab;

import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.NodeId;

/** One connection that keeps the written bytes, and counts the confirmations that it owes. */
final class RecordingPort implements QuorumPort {
    final ByteWriter written = new ByteWriter(64);
    int unconfirmed;

    @Override
    public void write(long connection, Bytes bytes) {
        written.write(bytes);
    }

    @Override
    public void confirmSent(long connection) {
        unconfirmed++;
    }

    @Override
    public void connect(NodeId leader, long connection) {
        throw new AssertionError("a leader opens no connections");
    }

    @Override
    public void setReceiving(long connection, boolean on) {
        throw new AssertionError("a leader always reads");
    }

    @Override
    public void disconnect(long connection) {
        throw new AssertionError("the connection must stay open");
    }
}
