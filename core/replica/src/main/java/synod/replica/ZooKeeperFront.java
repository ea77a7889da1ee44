package synod.replica;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.ClientSide;
import synod.service.flow.Admission;
import synod.service.flow.load.RequestCost;
import synod.service.zookeeper.ClientMeter;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.tree.Identity;
import synod.wire.zookeeper.OpCode;

/**
 * The ZooKeeper service of one server, with either protocol: its state, its clients, and the flow control before them. It takes
 * the inputs of the client port.
 */
public final class ZooKeeperFront {
    private final @Nullable Admission admission;
    private ZooKeeperState state;
    private ZooKeeperClients clients;

    /** The first receiver of connections and requests. */
    private ClientSide entrance;

    private ClientMeter meter = ClientMeter.NONE;
    private WriteLimit writeLimit = WriteLimit.NONE;

    /** @param admission the flow control before these clients; null to pass on every request at once */
    public ZooKeeperFront(ZooKeeperState state, ZooKeeperClients clients, @Nullable Admission admission) {
        this.state = state;
        this.clients = clients;
        this.admission = admission;
        this.entrance = admission == null ? clients : admission;
    }

    /** Continues with another state. The meter and the limit for writes stay. Only without flow control. */
    public void replace(ZooKeeperState newState, ZooKeeperClients newClients) {
        if (admission != null) {
            throw new IllegalStateException("flow control cannot move to other clients");
        }
        state = newState;
        clients = newClients;
        entrance = newClients;
        clients.measureWith(meter);
        clients.limitWrites(writeLimit);
    }

    public ZooKeeperState state() {
        return state;
    }

    public ZooKeeperClients clients() {
        return clients;
    }

    /** Returns the admission of requests. Needs {@link Capability#SERVICES}. */
    public Admission admission() {
        if (admission == null) {
            throw Capability.SERVICES.missing();
        }
        return admission;
    }

    /**
     * A client has connected.
     *
     * @param address a literal without a port
     * @param proved the identities that the client proved before its first request, such as a TLS certificate
     */
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        entrance.onConnected(connection, address, proved);
    }

    /** A client has sent a frame, here without its length. The array is given away. */
    public void onFrame(long connection, Bytes frame) {
        entrance.onRequest(connection, frame);
    }

    /** The connection of a client is gone. */
    public void onGone(long connection) {
        entrance.onGone(connection);
    }

    /** A client has sent a frame that waited too long before it came here: an operation is refused in order. */
    public void onLateFrame(long connection, Bytes frame) {
        if (OpCode.restoresWatches(RequestCost.type(frame))) {
            entrance.onRequest(connection, frame);
        } else if (admission == null) {
            clients.onLateRequest(connection, frame);
        } else {
            admission.onLateRequest(connection, frame);
        }
    }

    /** Refuses some writes of this server's clients from now on, or none. The disk or the audit log may have no room. */
    public void limitWrites(WriteLimit limit) {
        writeLimit = limit;
        clients.limitWrites(limit);
    }

    /** Registers the receiver of events for metrics. */
    public void measureWith(ClientMeter receiver) {
        meter = receiver;
        clients.measureWith(receiver);
    }
}
