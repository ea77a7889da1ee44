package synod.sim.world;

import java.nio.charset.StandardCharsets;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;

/** Creates the write requests of simulated clients. */
public final class SimRequests {
    private static final long NO_TTL = -1;

    private SimRequests() {}

    public static Request create(String path, String data, CreateMode mode) {
        return create(path, data, mode, NO_TTL);
    }

    public static Request create(String path, String data, CreateMode mode, long ttlMillis) {
        return new Request.Create(bytes(path), bytes(data), Acl.OPEN, mode, ttlMillis, false);
    }

    public static Request setData(String path, String data, int version) {
        return new Request.SetData(bytes(path), bytes(data), version);
    }

    public static Request delete(String path) {
        return new Request.Delete(bytes(path), -1);
    }

    public static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
