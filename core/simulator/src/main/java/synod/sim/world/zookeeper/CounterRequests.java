package synod.sim.world.zookeeper;

import synod.sim.host.ViolationException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Writes to a znode that only one client uses. Each write expects the exact version, so the server refuses it if an earlier
 * request of the same connection was lost, duplicated or reordered.
 */
final class CounterRequests {
    private final SimClient client;
    private final String prefix;

    /** Number of the current znode. The client uses a new one when the result of a write is unknown. */
    private int counter;

    private boolean isCreated;
    private boolean isRefused;
    private int version;
    private int pending;

    CounterRequests(SimClient client, int number) {
        this.client = client;
        this.prefix = "/counter" + number + "-";
    }

    /** Sends the next two writes, unless earlier ones are still pending. */
    void run() {
        if (pending > 0) {
            return;
        }
        isRefused = false;
        String path = prefix + counter;
        if (!isCreated) {
            isCreated = true;
            version = 0;
            send(path, SimRequests.create(path, "", CreateMode.PERSISTENT));
        } else {
            send(path, SimRequests.setData(path, "r" + version, version));
            send(path, SimRequests.setData(path, "r" + (version + 1), version + 1));
        }
    }

    private void send(String path, Request request) {
        pending++;
        client.send(new ClientRequest.Write(request), new ReplyHandler() {
            @Override
            public void onReply(ReplyDecoder reply) {
                pending--;
                // After a write for which there was no room, the next one has a wrong version.
                isRefused |= reply.error() == ErrorCode.QUOTA_EXCEEDED.code();
                if (isRefused || reply.error() == ErrorCode.SESSION_EXPIRED.code()) {
                    abandon();
                } else if (reply.error() != 0) {
                    throw new ViolationException(path + ": write " + version + " failed with error " + reply.error()
                            + ", but no other client writes to it: a request was lost, duplicated or reordered");
                } else if (request instanceof Request.SetData) {
                    version++;
                }
            }

            @Override
            public void onLost() {
                pending--;
                if (isCreated) {
                    abandon();
                }
            }
        });
    }

    private void abandon() {
        counter++;
        isCreated = false;
    }
}
