package synod.replica;

import java.util.List;
import synod.kernel.Bytes;
import synod.replica.log.ClientSide;
import synod.service.zookeeper.ClientMeter;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Tree;
import synod.tree.Identity;

/** Node that passes the inputs of ZooKeeper's clients to their service, with either protocol. */
public abstract class ZooKeeperNode implements Node {
    private ClientMeter meter = ClientMeter.NONE;
    private WriteLimit writeLimit = WriteLimit.NONE;

    /** Returns the client side of the present state. */
    protected abstract ZooKeeperClients clients();

    /** Returns the first receiver of connections and requests: the client side, or the admission before it. */
    protected abstract ClientSide entrance();

    /** Returns the present state. */
    protected abstract ZooKeeperState state();

    @Override
    public void onClientConnected(long connection, Bytes address, List<Identity> proved) {
        entrance().onConnected(connection, address, proved);
    }

    @Override
    public void onClientFrame(long connection, Bytes frame) {
        entrance().onRequest(connection, frame);
    }

    @Override
    public void onLateClientFrame(long connection, Bytes frame) {
        clients().onLateRequest(connection, frame);
    }

    @Override
    public void onSaslStep(long connection, SaslStep step) {
        clients().onSaslStep(connection, step);
    }

    @Override
    public void limitWrites(WriteLimit limit) {
        writeLimit = limit;
        clients().limitWrites(limit);
    }

    @Override
    public void onClientWritable(long connection) {
        clients().onWritable(connection);
    }

    @Override
    public void onClientGone(long connection) {
        entrance().onGone(connection);
    }

    @Override
    public Tree tree() {
        return state().tree();
    }

    @Override
    public Sessions sessions() {
        return state().sessions();
    }

    @Override
    public void keepClients(int connections) {
        clients().keepAtMost(connections);
    }

    @Override
    public void measureWith(ClientMeter receiver) {
        meter = receiver;
        clients().measureWith(receiver);
    }

    /** Passes the meter and the limit for writes to a new client side. */
    protected final void onClientsReplaced() {
        clients().measureWith(meter);
        clients().limitWrites(writeLimit);
    }
}
