package synod.wire.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.RearmedWatches;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.WatchKind;

/** Compares the bytes of each request with those of zookeeper-jute, and decodes them again. */
class RequestEncoderTest {
    private static final Bytes PATH = Jute.utf8("/a");
    private static final byte[] DATA = {1, 2, 3};
    private static final List<ACL> THEIR_ACL = List.of(new ACL(31, new Id("world", "anyone")));
    private static final int XID = 9;

    private final ByteWriter out = new ByteWriter(1);
    private final RequestDecoder decoder = new RequestDecoder(true);

    /** A request with its operation number and its records in zookeeper-jute. */
    private record Example(ClientRequest request, int type, List<Record> records) {}

    static List<Example> examples() {
        Bytes data = Bytes.wrap(DATA);
        List<String> paths = List.of("/a", "/b");
        List<Bytes> ours = Jute.ours(paths);
        return List.of(
                write(
                        new Request.Create(PATH, data, Acl.OPEN, CreateMode.EPHEMERAL, false),
                        1,
                        new CreateRequest("/a", DATA, THEIR_ACL, 1)),
                write(
                        new Request.Create(PATH, null, List.of(), CreateMode.PERSISTENT_SEQUENTIAL, true),
                        15,
                        new CreateRequest("/a", null, List.of(), 2)),
                write(
                        new Request.Create(PATH, data, Acl.OPEN, CreateMode.CONTAINER, true),
                        19,
                        new CreateRequest("/a", DATA, THEIR_ACL, 4)),
                write(
                        new Request.Create(PATH, data, Acl.OPEN, CreateMode.PERSISTENT_WITH_TTL, 70, true),
                        21,
                        new CreateTTLRequest("/a", DATA, THEIR_ACL, 5, 70)),
                write(new Request.Delete(PATH, 4), 2, new DeleteRequest("/a", 4)),
                write(new Request.SetData(PATH, null, -1), 5, new SetDataRequest("/a", null, -1)),
                write(new Request.SetAcl(PATH, Acl.OPEN, 3), 7, new SetACLRequest("/a", THEIR_ACL, 3)),
                write(
                        new Request.Multi(List.of(new Request.Check(PATH, 3), new Request.Delete(PATH, -1))),
                        14,
                        Jute.part(13),
                        new CheckVersionRequest("/a", 3),
                        Jute.part(2),
                        new DeleteRequest("/a", -1),
                        Jute.end()),
                example(new ClientRequest.Exists(PATH, true), 3, new ExistsRequest("/a", true)),
                example(new ClientRequest.GetData(PATH, false), 4, new GetDataRequest("/a", false)),
                example(new ClientRequest.GetAcl(PATH), 6, new GetACLRequest("/a")),
                example(new ClientRequest.GetChildren(PATH, true, false), 8, new GetChildrenRequest("/a", true)),
                example(new ClientRequest.GetChildren(PATH, true, true), 12, new GetChildren2Request("/a", true)),
                example(new ClientRequest.GetAllChildrenNumber(PATH), 104, new GetAllChildrenNumberRequest("/a")),
                example(new ClientRequest.GetEphemerals(PATH), 103, new GetEphemeralsRequest("/a")),
                example(new ClientRequest.GetEphemerals(null), 103, new GetEphemeralsRequest(null)),
                example(
                        new ClientRequest.MultiRead(List.of(
                                new ClientRequest.GetData(PATH, false),
                                new ClientRequest.GetChildren(PATH, false, false))),
                        22,
                        Jute.part(4),
                        new GetDataRequest("/a", false),
                        Jute.part(8),
                        new GetChildrenRequest("/a", false),
                        Jute.end()),
                example(new ClientRequest.Sync(PATH), 9, new SyncRequest("/a")),
                example(new ClientRequest.Ping(), 11),
                example(new ClientRequest.CloseSession(), -11),
                example(new ClientRequest.WhoAmI(), 107),
                example(new ClientRequest.Auth(Jute.utf8("digest"), data), 100, new AuthPacket(0, "digest", DATA)),
                example(new ClientRequest.Sasl(data), 102, new GetSASLRequest(DATA)),
                example(
                        new ClientRequest.SetWatches(8, new RearmedWatches(ours, ours, List.of(), ours, ours), false),
                        105,
                        new SetWatches2(8, paths, paths, List.of(), paths, paths)),
                example(new ClientRequest.AddWatch(PATH, true), 106, new AddWatchRequest("/a", 1)),
                example(new ClientRequest.CheckWatches(PATH, WatchKind.DATA), 17, new CheckWatchesRequest("/a", 2)),
                example(new ClientRequest.RemoveWatches(PATH, WatchKind.ANY), 18, new CheckWatchesRequest("/a", 3)),
                example(new ClientRequest.Reconfig(PATH, null, null, 7), 16, new ReconfigRequest("/a", null, null, 7)));
    }

    private static Record header(int type) {
        return new org.apache.zookeeper.proto.RequestHeader(XID, type);
    }

    private static Example write(Request request, int type, Record... records) {
        return example(new ClientRequest.Write(request), type, records);
    }

    private static Example example(ClientRequest request, int type, Record... records) {
        return new Example(request, type, List.of(records));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void writesTheBytesOfZooKeepersRecords(Example example) throws MalformedBytesException {
        RequestEncoder.encode(out, XID, example.request());
        List<Record> records = new ArrayList<>(example.records());
        records.add(0, header(example.type()));
        assertThat(out.toBytes()).isEqualTo(Jute.frame(records.toArray(new Record[0])));
        assertThat(decoded(out)).isEqualTo(example.request());
    }

    @Test
    void writesRequestsOfLoadGenerators() {
        RequestEncoder.writeSetData(out, XID, PATH, Bytes.wrap(DATA));
        assertThat(out.toBytes()).isEqualTo(Jute.frame(header(5), new SetDataRequest("/a", DATA, -1)));
        out.reset();
        RequestEncoder.writeGetData(out, XID, PATH, true);
        assertThat(out.toBytes()).isEqualTo(Jute.frame(header(4), new GetDataRequest("/a", true)));
    }

    @Test
    void writesConnectRequests() throws MalformedBytesException {
        ConnectRequest request = new ConnectRequest(0, 77, 30_000, 5, Bytes.wrap(new byte[16]), true, true);
        RequestEncoder.connect(out, request);
        assertThat(out.toBytes())
                .isEqualTo(Jute.frame(
                        new org.apache.zookeeper.proto.ConnectRequest(0, 77, 30_000, 5, new byte[16], true)));

        out.reset();
        ConnectRequest old = new ConnectRequest(0, 77, 30_000, 0, null, false, false);
        RequestEncoder.connect(out, old);
        assertThat(ConnectRequest.decode(out.toBytes().slice(4, out.length() - 4)))
                .isEqualTo(old);
    }

    @Test
    @Tag("full")
    void encodesAgainWhateverTheDecoderAccepts() throws MalformedBytesException {
        Random random = new Random(11);
        int compared = 0;
        for (int i = 0; i < 100_000; i++) {
            Example example = examples().get(random.nextInt(examples().size()));
            byte[] body = Jute.bytes(example.records().toArray(new Record[0])).toArray();
            if (body.length > 0) {
                body[random.nextInt(body.length)] = (byte) random.nextInt(8);
            }
            ClientRequest request = decodedOrNull(example.type(), Bytes.wrap(body));
            if (request != null) {
                out.reset();
                RequestEncoder.encode(out, XID, request);
                assertThat(decoded(out)).isEqualTo(request);
                compared++;
            }
        }
        assertThat(compared).isGreaterThan(10_000);
    }

    @Test
    void refusesRequestsThatNoClientSends() {
        List<ClientRequest> requests = List.of(
                new ClientRequest.Unknown(99), new ClientRequest.Refused(Reply.Failed.of(ErrorCode.BAD_ARGUMENTS)));
        for (ClientRequest request : requests) {
            assertThatThrownBy(() -> RequestEncoder.encode(out, XID, request))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private @Nullable ClientRequest decodedOrNull(int type, Bytes body) {
        try {
            ClientRequest request = decoder.decode(type, body);
            boolean isSendable = !(request instanceof ClientRequest.Refused)
                    && !(request instanceof ClientRequest.SetWatches set && set.endsInNull());
            return isSendable ? request : null;
        } catch (MalformedBytesException e) {
            return null;
        }
    }

    private ClientRequest decoded(ByteWriter written) throws MalformedBytesException {
        Bytes frame = written.toBytes().slice(4, written.length() - 4);
        RequestHeader header = RequestHeader.decode(frame);
        assertThat(header.xid()).isEqualTo(XID);
        return decoder.decode(header.type(), RequestHeader.body(frame));
    }
}
