package synod.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CreateRequest;
import synod.testkit.Cluster;
import synod.testkit.ServerProcess;

/** Makes a server send a long reply, which it then reports as {@code max_client_response_size}. */
public final class LongReply {
    private LongReply() {}

    /** Reads a new znode of one megabyte this many times, in one request. */
    public static void read(ServerProcess server, int megabytes) throws IOException {
        try (RawClient client = new RawClient(server)) {
            client.handshake(Cluster.SESSION_MILLIS);
            client.call(1, OpCode.create, new CreateRequest("/long", new byte[1_000_000], Ids.OPEN_ACL_UNSAFE, 0));
            MultiOperationRecord reads = new MultiOperationRecord(Collections.nCopies(megabytes, Op.getData("/long")));
            assertThat(client.call(2, OpCode.multiRead, reads).header().getErr())
                    .isZero();
        }
    }
}
