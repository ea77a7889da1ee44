package synod.it.conformance;

import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.SetDataRequest;
import synod.it.cluster.RawClient;

/** Creates the records of common requests, and sends them. */
final class Requests {
    private Requests() {}

    static CreateRequest toCreate(String path, CreateMode mode) {
        return toCreate(path, mode.toFlag());
    }

    static CreateRequest toCreate(String path, int flags) {
        return new CreateRequest(path, new byte[0], Ids.OPEN_ACL_UNSAFE, flags);
    }

    static DeleteRequest toDelete(String path) {
        return new DeleteRequest(path, -1);
    }

    static ExistsRequest toFind(String path) {
        return new ExistsRequest(path, false);
    }

    static SetDataRequest toSet(String path, int version) {
        return new SetDataRequest(path, new byte[] {1}, version);
    }

    /** Returns the error code of a reply. */
    static Code code(RawClient.Frame frame) {
        return Code.get(frame.header().getErr());
    }

    /** Sends create (opcode 1) and returns the error code. */
    static Code tryCreate(RawClient client, String path, int flags) throws IOException {
        return code(client.call(1, OpCode.create, toCreate(path, flags)));
    }

    /** Creates a znode with create (opcode 1) and returns the path in the reply. */
    static String createZnode(RawClient client, String path, CreateMode mode) throws IOException {
        return requireOk(client.call(1, OpCode.create, toCreate(path, mode)))
                .read(new CreateResponse())
                .getPath();
    }

    /** Creates a znode with create2 (opcode 15) and returns the reply. */
    static Create2Response createZnode2(RawClient client, String path, byte[] data) throws IOException {
        CreateRequest request = new CreateRequest(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT.toFlag());
        return requireOk(client.call(1, OpCode.create2, request)).read(new Create2Response());
    }

    /** Checks that a znode exists. */
    static boolean isThere(RawClient client, String path) throws IOException {
        Code code = code(client.call(1, OpCode.exists, toFind(path)));
        if (code != Code.OK && code != Code.NONODE) {
            throw new AssertionError("exists " + path + ": " + code);
        }
        return code == Code.OK;
    }

    /** Returns the Stat of a znode. */
    static Stat stat(RawClient client, String path) throws IOException {
        return requireOk(client.call(1, OpCode.exists, toFind(path)))
                .read(new ExistsResponse())
                .getStat();
    }

    /** Returns the names of the children of a znode. */
    static List<String> children(RawClient client, String path) throws IOException {
        return requireOk(client.call(1, OpCode.getChildren, new GetChildrenRequest(path, false)))
                .read(new GetChildrenResponse())
                .getChildren();
    }

    /** Returns the reply, which must not contain an error. */
    static RawClient.Frame requireOk(RawClient.Frame frame) {
        if (frame.header().getErr() != 0) {
            throw new AssertionError("error " + code(frame) + " in the reply to xid "
                    + frame.header().getXid());
        }
        return frame;
    }
}
