package synod.sim.world;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;

/** Creates the write requests of simulated clients. */
final class SimRequests {
    private static final long NO_TTL = -1;

    private SimRequests() {}

    static Request create(String path, String data, CreateMode mode) {
        return create(path, data, mode, NO_TTL);
    }

    static Request create(String path, String data, CreateMode mode, long ttlMillis) {
        return new Request.Create(bytes(path), bytes(data), Acl.OPEN, mode, ttlMillis, false);
    }

    static Request setData(String path, String data, int version) {
        return new Request.SetData(bytes(path), bytes(data), version);
    }

    static Request delete(String path) {
        return new Request.Delete(bytes(path), -1);
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
