package synod.server.loop;

import java.security.SecureRandom;
import synod.kernel.Bytes;
import synod.replica.wire.peer.PeerMessage;

/** The ports that this server announces to its peers. Their owners report them before the node starts. Any thread may use it. */
public final class OwnPorts {
    private final Bytes key;
    private int admin;
    private boolean isAdminLocal;
    private int locks;

    OwnPorts() {
        byte[] random = new byte[PeerMessage.Ports.KEY_BYTES];
        new SecureRandom().nextBytes(random);
        this.key = Bytes.wrap(random);
    }

    /** Returns the secret of this process that only its peers learn. */
    public Bytes key() {
        return key;
    }

    /** @param isLocal true if the port listens only on loopback */
    public synchronized void onAdminPortOpen(int port, boolean isLocal) {
        admin = port;
        isAdminLocal = isLocal;
    }

    public synchronized void onLockPortOpen(int port) {
        locks = port;
    }

    synchronized PeerMessage.Ports message() {
        return new PeerMessage.Ports(admin, isAdminLocal, locks, key);
    }
}
