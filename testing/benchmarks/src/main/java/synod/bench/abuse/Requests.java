package synod.bench.abuse;

import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.RequestEncoder;

/** The requests of polite and greedy clients. */
final class Requests {
    private Requests() {}

    static ClientRequest create(String path, int bytes, CreateMode mode) {
        return create(path, Bytes.wrap(new byte[bytes]), mode);
    }

    static ClientRequest create(String path, Bytes data, CreateMode mode) {
        return new ClientRequest.Write(new Request.Create(Paths.of(path), data, Acl.OPEN, mode, false));
    }

    static ClientRequest set(String path, int bytes) {
        Bytes data = Bytes.wrap(new byte[bytes]);
        return new ClientRequest.Write(new Request.SetData(Paths.of(path), data, RequestEncoder.ANY_VERSION));
    }

    static ClientRequest delete(String path) {
        return new ClientRequest.Write(new Request.Delete(Paths.of(path), RequestEncoder.ANY_VERSION));
    }

    static ClientRequest.GetData get(String path) {
        return new ClientRequest.GetData(Paths.of(path), false);
    }
}
