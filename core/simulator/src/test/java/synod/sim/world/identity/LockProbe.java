package synod.sim.world.identity;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.CloseReason;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.master.LockService;
import synod.service.locks.state.LockStatus;
import synod.sim.host.SimConnection;
import synod.sim.host.SimServer;

/** Asks one server once for a session of the lock service. */
final class LockProbe implements SimConnection {
    private final long connection;
    private boolean hasSession;

    LockProbe(SimServer server, long connection) {
        this.connection = connection;
        LockRequest open =
                new LockRequest(LockOperation.OPEN_SESSION, 0, 1, 0, LockRequest.openSession(12_000, Bytes.EMPTY));
        server.attach(this);
        server.input(replica -> {
            replica.clientSide(LockService.ID).onConnected(connection, SimServer.CLIENT_ADDRESS, List.of());
            replica.clientSide(LockService.ID).onRequest(connection, open.encode(1));
        });
    }

    boolean hasSession() {
        return hasSession;
    }

    @Override
    public long connection() {
        return connection;
    }

    @Override
    public void receive(Bytes frames, long over) {
        try {
            hasSession = LockReply.decode(frames).status() == LockStatus.OK;
        } catch (MalformedBytesException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void closedByServer(long over, CloseReason reason) {}

    @Override
    public void onClosed(String why) {}
}
