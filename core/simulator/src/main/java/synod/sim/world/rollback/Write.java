package synod.sim.world.rollback;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.Request;

/** One request that creates a znode of its own and sets one of a few keys. So a tree shows all writes that it has applied, and their order. */
final class Write {
    static final int KEYS = 3;
    static final String PARENT = "/writes";

    final int number;
    final Bytes path;
    final long sentAt;

    /** The time from which no server may submit the write again: it has its reply, or the process that received it has ended. */
    long closedAt = Long.MAX_VALUE;

    /** The zxid of the reply. */
    long zxid;

    Write(int number, long sentAt) {
        this.number = number;
        this.sentAt = sentAt;
        this.path = SimRequests.bytes(PARENT + "/" + number);
    }

    /** Returns the request that must precede all writes. */
    static Request preparation() {
        List<Request> parts = new ArrayList<>(List.of(SimRequests.create(PARENT, "", CreateMode.PERSISTENT)));
        for (int key = 0; key < KEYS; key++) {
            parts.add(SimRequests.create("/key" + key, "", CreateMode.PERSISTENT));
        }
        return new Request.Multi(parts);
    }

    String key() {
        return "/key" + number % KEYS;
    }

    Request request() {
        return new Request.Multi(List.of(
                SimRequests.create(PARENT + "/" + number, "", CreateMode.PERSISTENT),
                SimRequests.setData(key(), toString(), -1)));
    }

    @Override
    public String toString() {
        return "write " + number;
    }
}
