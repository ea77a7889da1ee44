package synod.lab.play;

import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.replica.Ports;
import synod.snapshot.SnapshotInfo;

/** The ports that a complete replica does not need in the lab. Runs are too short for snapshots. */
abstract class LabPorts implements Ports {
    @Override
    public void relink(NodeId peer) {
        // The scenario decides which messages arrive.
    }

    private static IllegalStateException unused() {
        return new IllegalStateException("the lab has no snapshots and no logins");
    }

    @Override
    public void logIn(long connection, Bytes token) {
        throw unused();
    }

    @Override
    public void setReading(long connection, boolean on) {
        // A client of the lab has one request at a time.
    }

    @Override
    public void beginSnapshot(SnapshotInfo info) {
        throw unused();
    }

    @Override
    public void writeSnapshot(Bytes block) {
        throw unused();
    }

    @Override
    public void commitSnapshot() {
        throw unused();
    }

    @Override
    public void abortSnapshot() {
        throw unused();
    }

    @Override
    public void readSnapshotChunk(NodeId forPeer, long slot, long offset, int max) {
        throw unused();
    }

    @Override
    public void storeSnapshotChunk(long slot, long offset, long total, Bytes bytes) {
        throw unused();
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        throw unused();
    }
}
