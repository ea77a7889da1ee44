package synod.sim.world.zookeeper;

import java.util.function.IntConsumer;
import synod.sim.host.ViolationException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/**
 * Creates a container with one child, writes to the child and deletes it. Only one client uses the container. The server may
 * delete an empty container at any time, but never a child.
 */
final class ContainerRequests {
    private final SimClient client;
    private final String prefix;
    private int container;

    /** True if the child existed after its creation was answered. */
    private boolean hasChild;

    ContainerRequests(SimClient client, int number) {
        this.client = client;
        this.prefix = "/box" + number + "-";
    }

    void run() {
        String path = prefix + container;
        String child = path + "/child";
        client.send(new ClientRequest.Write(SimRequests.create(path, "", CreateMode.CONTAINER)), ReplyHandler.NONE);
        send(SimRequests.create(child, "", CreateMode.PERSISTENT), error -> {
            hasChild = error == 0 || error == ErrorCode.NODE_EXISTS.code();
            if (!hasChild
                    && error != ErrorCode.NO_NODE.code()
                    && error != ErrorCode.SESSION_EXPIRED.code()
                    && error != ErrorCode.QUOTA_EXCEEDED.code()) {
                throw new ViolationException("creating " + child + " failed with error " + error);
            }
        });
        send(SimRequests.setData(child, "kept", -1), error -> requireChild(child, error));
        send(SimRequests.delete(child), error -> requireChild(child, error));
    }

    private void requireChild(String child, int error) {
        if (hasChild && error == ErrorCode.NO_NODE.code()) {
            throw new ViolationException(child + " is missing, but no client deleted it");
        }
    }

    private void send(Request request, IntConsumer onError) {
        client.send(new ClientRequest.Write(request), reply -> onError.accept(reply.error()));
    }
}
