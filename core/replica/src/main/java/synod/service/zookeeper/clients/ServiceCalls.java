package synod.service.zookeeper.clients;

import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import synod.kernel.Bytes;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.tree.Tree;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyEncoder;

/** Passes requests from the client port to other services of the log. A call is answered in its turn, like a write. */
public final class ServiceCalls {
    /** The sender of a call. */
    public record Sender(long connection, int xid, long session, List<Identity> identities) {}

    /** A service that takes calls. */
    public interface Receiver {
        /** Submits a command with the connection as its waiter and returns OK, or submits nothing and returns the reason. */
        ErrorCode submit(Sender caller, Bytes body);
    }

    /** The client side of a service that has no port of its own. */
    public interface Served {
        /**
         * Takes the calls of the clients of the ZooKeeper service from now on.
         *
         * @param ensemble supplies the random id of the ensemble
         */
        void serve(ServiceCalls calls, Tree tree, LongSupplier ensemble);
    }

    private final TreeMap<Integer, Receiver> receivers = new TreeMap<>();
    private final ZooKeeperState state;
    private final ClientTable clients;
    private final Replies replies;
    private final RequestRouter router;

    ServiceCalls(ZooKeeperState state, ClientTable clients, Replies replies, RequestRouter router) {
        this.state = state;
        this.clients = clients;
        this.replies = replies;
        this.router = router;
    }

    /** Registers the receiver of the calls for a service. */
    public void register(int service, Receiver receiver) {
        receivers.put(service, receiver);
    }

    ErrorCode submit(ClientState connection, int xid, ClientRequest.ServiceCall call) {
        Receiver receiver = receivers.get(call.service());
        if (receiver == null) {
            return ErrorCode.UNIMPLEMENTED;
        }
        if (state.shipping().isReadOnly()) {
            return ErrorCode.NOT_READ_ONLY;
        }
        return receiver.submit(
                new Sender(connection.id, xid, connection.session, connection.identities()), call.body());
    }

    /** Sends the result of a submitted call, unless the connection is gone. */
    public void answer(long id, int xid, Bytes result) {
        ClientState connection = clients.find(id);
        if (connection != null) {
            router.proceed(connection, true);
            ReplyEncoder.called(replies.to(connection), xid, state.zxid(), result);
            router.onAnswered(connection);
        }
    }
}
