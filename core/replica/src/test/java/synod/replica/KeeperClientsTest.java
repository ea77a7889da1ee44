package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.replica.log.CloseReason;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.ProtocolOptions;
import synod.service.zookeeper.SessionRules;
import synod.service.zookeeper.WriteLimit;
import synod.service.zookeeper.ZooKeeperSettings;
import synod.tree.ErrorCode;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.OpCode;

/** The operations of ClickHouse Keeper as bytes. The tests write and read them without the codecs of the product. */
final class KeeperClientsTest {
    private static final int STAT_BYTES = 68;
    private static final int NO_NODE = -101;
    private static final int NO_AUTH = -102;
    private static final String FLAGS = "/keeper/feature_flags";

    private Ensemble ensemble = Ensemble.of(1, 2, 3);

    private TestClient connect(int server) {
        ensemble.runUntilServing();
        return TestClient.connect(ensemble, ensemble.node(server), 8_000);
    }

    private TestClient connectAlone(UnaryOperator<ZooKeeperSettings> settings) {
        ensemble = new Ensemble(Membership.ofVoters(1), settings);
        return connect(1);
    }

    /** Writes strings, ints, bytes, booleans and other bodies. */
    private static ByteWriter body(Object... fields) {
        ByteWriter out = new ByteWriter(64);
        for (Object field : fields) {
            if (field instanceof String text) {
                out.writeText(text);
            } else if (field instanceof Integer number) {
                out.writeInt(number);
            } else if (field instanceof Byte number) {
                out.writeByte(number);
            } else if (field instanceof Boolean flag) {
                out.writeBoolean(flag);
            } else {
                out.write(field instanceof Bytes bytes ? bytes : ((ByteWriter) field).toBytes());
            }
        }
        return out;
    }

    private static ByteWriter part(int type, Object... fields) {
        return body(type, false, -1, body(fields));
    }

    private static ByteWriter result(int type, Object... fields) {
        return body(type, false, 0, body(fields));
    }

    private static ByteWriter multi(ByteWriter... parts) {
        return body(body((Object[]) parts), -1, true, -1);
    }

    private static void assertBody(TestClient.Answer answer, Object... fields) {
        assertThat(answer.error()).isZero();
        assertThat(HexFormat.of().formatHex(answer.body().toArray()))
                .isEqualTo(HexFormat.of().formatHex(body(fields).toBytes().toArray()));
    }

    private static Bytes stat(TestClient client, String path) {
        return client.call(3, body(path, false)).body();
    }

    private static List<String> names(TestClient.Answer answer, int bytesAfter) throws MalformedBytesException {
        assertThat(answer.error()).isZero();
        ByteReader in = new ByteReader(answer.body());
        List<String> names = in.readList(ByteReader::readText);
        assertThat(in.remaining()).isEqualTo(bytesAfter);
        return names;
    }

    private static String flags(TestClient client) {
        return HexFormat.of()
                .formatHex(client.get(FLAGS, false).body().slice(4, 2).toArray());
    }

    @Test
    void announcesAllFlagsButThatOfDisabledTimesToLive() {
        TestClient client = connect(1);
        assertThat(flags(client)).isEqualTo("fffc");
        assertThat(TestClient.data(client.get("/keeper/api_version", false))).isEqualTo("2");
        assertThat(client.get("/keeper/availability_zone", false).error()).isEqualTo(NO_NODE);
        assertThat(flags(connectAlone(settings -> settings.withRules(ClientRules.DEFAULTS))))
                .isEqualTo("fff4");
    }

    private TestClient connectWith(Set<KeeperFlag> disabled) {
        return connectAlone(settings -> settings.withProtocol(
                new ProtocolOptions(false, false, "", disabled, 200, 5_000, ProtocolOptions.DEFAULTS.multiRead())));
    }

    @Test
    void disabledFlagsAreNotAnnouncedAndLowerTheVersion() {
        TestClient client = connectWith(Set.of(KeeperFlag.MULTI_READ, KeeperFlag.TRY_REMOVE));
        assertThat(flags(client)).isEqualTo("bfbc");
        assertThat(TestClient.data(client.get("/keeper/api_version", false))).isEqualTo("1");
    }

    @Test
    void onlyAMultiReadMayBeLongerThanOtherRequests() {
        TestClient client = connectWith(Set.of());
        assertThat(TestClient.data(client.get("/keeper/max_request_size", false)))
                .isEqualTo("5000");
        flags(client);
        String path = "/" + "p".repeat(300);
        assertThat(client.create(path, "", 0).error()).isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        assertBody(client.call(22, multi(part(3, path, false))), multi(body(3, false, NO_NODE)));
    }

    @Test
    void otherClientsSeeNoKeeperAndCanUseItsPaths() throws MalformedBytesException {
        TestClient client = connect(1);
        assertThat(names(client.call(8, body("/", false)), 0)).containsExactly("zookeeper");
        assertThat(client.call(3, body(FLAGS, false)).error()).isEqualTo(NO_NODE);
        assertThat(client.get("/keeper", false).error()).isEqualTo(NO_NODE);
        assertThat(client.get(FLAGS, true).error()).isEqualTo(NO_NODE);
        assertThat(client.create("/keeper", "", 0).error()).isZero();
        assertThat(flags(client)).isEqualTo("fffc");
        assertThat(client.create(FLAGS, "mine", 0).error()).isZero();
        assertThat(TestClient.data(client.get(FLAGS, false))).isEqualTo("mine");
    }

    @Test
    void listsFilterChildrenAndAddTheirDetails() throws MalformedBytesException {
        TestClient client = connect(1);
        client.create("/p", "", 0);
        client.create("/p/stays", "s", 0);
        client.create("/p/goes", "g", 1);
        Bytes parent = stat(client, "/p");
        assertThat(names(client.call(500, body("/p", false, (byte) 0)), STAT_BYTES))
                .containsExactlyInAnyOrder("stays", "goes");
        assertBody(client.call(500, body("/p", false, (byte) 1)), 1, "stays", parent);
        assertBody(
                client.call(506, body("/p", false, (byte) 2, true, true)),
                1,
                "goes",
                parent,
                1,
                stat(client, "/p/goes"),
                1,
                "g");
        assertBody(client.call(506, body("/p", false, (byte) 1, false, true)), 1, "stays", parent, 0, 1, "s");
        assertBody(client.call(506, body("/p", true, (byte) 2, false, false)), 1, "goes", parent, 0, 0);
        assertThat(client.call(500, body("/p", false, (byte) 3)).error()).isEqualTo(ErrorCode.MARSHALLING_ERROR.code());
        assertThat(client.call(500, body("/none", true, (byte) 0)).error()).isEqualTo(NO_NODE);
        client.create("/none", "", 0);
        client.create("/p/new", "", 0);
        assertThat(client.events).containsExactly(new TestClient.Event(4, "/p"));
    }

    @Test
    void listsShowNothingOfZnodesThatTheCallerMayNotRead() throws MalformedBytesException {
        TestClient owner = connect(1);
        owner.auth("digest", "user:secret");
        List.of("/p", "/p/open", "/p/open/deep").forEach(path -> owner.create(path, "", 0));
        owner.createOwn("/p/own");
        owner.create("/p/own/below", "", 0);
        TestClient other = connect(1);
        assertThat(names(other.call(500, body("/p", false, (byte) 0)), STAT_BYTES))
                .hasSize(2);
        assertThat(other.call(500, body("/p", false, (byte) 1)).error()).isEqualTo(NO_AUTH);
        assertThat(other.call(506, body("/p", false, (byte) 0, false, true)).error())
                .isEqualTo(NO_AUTH);
        assertBody(
                other.call(22, multi(part(506, "/p", false, (byte) 0, true, true))),
                multi(body(-1, false, NO_AUTH, NO_AUTH)));
        assertBody(other.call(507, body("/p", -1)), 2, "/p/open", "/p/open/deep");
        assertThat(other.call(507, body("/p/own", -1)).error()).isEqualTo(NO_AUTH);
        assertThat(other.call(501, body("/p/own", -1)).error()).isEqualTo(NO_AUTH);
        assertThat(other.call(503, body("/p", -1)).error()).isEqualTo(NO_AUTH);
        assertThat(names(owner.call(507, body("/p", 2)), 0)).containsExactlyInAnyOrder("/p/open", "/p/own");
        assertThat(names(owner.call(507, body("/", -1)), 0)).hasSize(8).contains("/p", "/zookeeper/quota");
        assertBody(owner.call(507, body("/p", 0)), 0);
    }

    @Test
    void listsRespectTheLimitForReplies() {
        long none = ClientLimits.UNLIMITED;
        TestClient client =
                connectAlone(settings -> settings.withLimits(new ClientLimits(none, 8_000, none, none, none, none)));
        String parent = "/" + "p".repeat(300);
        client.create(parent, "", 0);
        for (int i = 0; i < 10; i++) {
            client.create(parent + "/" + i, "x".repeat(300), 0);
        }
        int tooLong = ErrorCode.MARSHALLING_ERROR.code();
        assertThat(client.call(506, body(parent, false, (byte) 0, true, false)).error())
                .isZero();
        assertThat(client.call(506, body(parent, false, (byte) 0, true, true)).error())
                .isEqualTo(tooLong);
        assertThat(client.call(507, body(parent, 4)).error()).isZero();
        assertThat(client.call(507, body(parent, 10)).error()).isEqualTo(tooLong);
        client.send(22, multi(part(507, parent, 4), part(507, parent, 4)));
        client.ensemble.runUntil("closed", () -> client.closed);
        assertThat(client.reason).isEqualTo(CloseReason.REPLY_TOO_LONG);
    }

    @Test
    void multiReadHasMorePartsAndWatchesAfterTheDiscovery() {
        TestClient client = connect(1);
        client.create("/p", "v", 0);
        client.create("/p/c", "", 0);
        ByteWriter wide = multi(
                part(3, "/none", true),
                part(3, "/p", false),
                part(4, "/p", true),
                part(4, "/other", true),
                part(12, "/p", true),
                part(500, "/p", false, (byte) 2),
                part(507, "/p", 9));
        assertThat(client.call(22, wide).error()).isEqualTo(ErrorCode.MARSHALLING_ERROR.code());
        assertThat(client.call(22, multi(part(4, "/p", true))).error()).isZero();
        client.set("/p", "w", -1);
        assertThat(client.events).isEmpty();

        flags(client);
        Bytes stat = stat(client, "/p");

        assertBody(
                client.call(22, wide),
                multi(
                        body(3, false, NO_NODE),
                        result(3, stat),
                        result(4, "w", stat),
                        body(4, false, NO_NODE),
                        result(12, 1, "c", stat),
                        result(500, 0, stat),
                        result(507, 1, "/p/c")));
        List.of("/none", "/other", "/p/d").forEach(path -> client.create(path, "", 0));
        client.set("/p", "x", -1);
        assertThat(client.events)
                .containsExactly(
                        new TestClient.Event(1, "/none"), new TestClient.Event(4, "/p"), new TestClient.Event(3, "/p"));
    }

    @Test
    void checksAloneAreReads() {
        TestClient client = connect(1);
        long zxid = client.create("/a", "", 0).zxid();
        Bytes stat = stat(client, "/a");
        flags(client);
        List<TestClient.Answer> answers = List.of(
                client.call(13, body("/a", 0)),
                client.call(13, body("/a", 1)),
                client.call(501, body("/a", -1)),
                client.call(501, body("/a", 1)),
                client.call(501, body("/no/parent", -1)),
                client.call(504, body("/a", -1, stat)),
                client.call(504, body("/", -1, stat)));
        assertThat(answers).map(TestClient.Answer::error).containsExactly(0, -103, -110, 0, 0, 0, -103);
        assertThat(answers)
                .allMatch(answer -> answer.zxid() == zxid && answer.body().length() == 0);
    }

    @Test
    void writesReachAllServersAndTheirWatches() {
        TestClient client = connect(1);
        TestClient watcher = connect(2);
        assertBody(client.call(502, TestClient.createBody("/a", "first", 0)), "/a");
        assertBody(client.call(502, TestClient.createBody("/a", "second", 1)), "/a");
        assertThat(client.call(502, TestClient.createBody("/a", "", 2)).error())
                .isEqualTo(ErrorCode.BAD_ARGUMENTS.code());
        assertThat(watcher.create("/a/ephemeral", "", 1).error()).isZero();
        assertThat(TestClient.data(watcher.get("/a", false))).isEqualTo("first");
        watcher.addWatch("/a", true);
        assertBody(client.call(505, body("/a", -1)));
        ByteWriter all = multi(
                part(501, "/b", -1),
                part(502, TestClient.createBody("/a", "", 0)),
                part(504, "/a", 0, stat(client, "/a")),
                part(505, "/b", -1),
                part(503, "/a", 1_000));
        assertBody(client.call(14, all), multi(result(13), result(1, "/a"), result(13), result(2), result(2)));
        assertBody(client.call(503, body("/a", 1_000)));
        watcher.sync();
        assertThat(watcher.events)
                .containsExactly(new TestClient.Event(2, "/a/ephemeral"), new TestClient.Event(2, "/a"));
        assertThat(watcher.call(OpCode.CLOSE_SESSION, body()).error()).isZero();
        ensemble.run(300);
        List<Long> digests = new ArrayList<>();
        ensemble.all().forEach(node -> digests.add(node.replica().stateDigest()));
        assertThat(digests).containsOnly(digests.get(0));
    }

    @Test
    void localSessionIsUpgradedForAnEphemeralAndFullDiskAllowsOnlyDeletes() {
        ensemble = new Ensemble(
                Membership.ofVoters(1, 2, 3),
                settings -> settings.withSessions(new SessionRules(true, true, SessionRules.NEVER, 40)));
        TestClient client = connect(1);
        assertBody(client.call(502, TestClient.createBody("/e", "", 1)), "/e");
        ensemble.node(1).replica().front().limitWrites(WriteLimit.GROWTH);
        assertThat(client.call(502, TestClient.createBody("/f", "", 0)).error())
                .isEqualTo(ErrorCode.SYSTEM_ERROR.code());
        assertBody(client.call(503, body("/e", 1)));
        assertThat(client.get("/e", false).error()).isEqualTo(NO_NODE);
    }
}
