package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.it.security.RawLockClient.OK;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Auth;
import synod.client.lock.AccessNames;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.lock.OpenMode;
import synod.client.tls.Password;
import synod.client.tls.StoreFile;
import synod.client.tls.StoreType;
import synod.it.cluster.CertificateAuthority;
import synod.it.cluster.Logins;
import synod.it.security.RawLockClient.Answer;
import synod.locks.v1.Access;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.CheckSequencerRequest;
import synod.locks.v1.CloseNodeRequest;
import synod.locks.v1.CloseSessionRequest;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.GetSequencerRequest;
import synod.locks.v1.KeepAliveRequest;
import synod.locks.v1.ListKeysRequest;
import synod.locks.v1.ListLocksRequest;
import synod.locks.v1.ListRequest;
import synod.locks.v1.ListUsageRequest;
import synod.locks.v1.LocksGrpc;
import synod.locks.v1.Mode;
import synod.locks.v1.OpenSessionReply;
import synod.locks.v1.ReadRequest;
import synod.locks.v1.ReleaseRequest;
import synod.locks.v1.RotateKeyRequest;
import synod.locks.v1.Session;
import synod.locks.v1.SetAccessRequest;
import synod.locks.v1.SetContentRequest;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.Shape;

/** Calls every method of the lock port as every kind of caller, with a call of its own and in a stream. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class LockPortRightsIT {
    private static final String SUPER_HASH = "D/InIHSb7yEEbrWz8b9l71RjZJU=";

    /** The hash of {@code eve:secret}. */
    private static final String HASH = "vcGMCUlWFMiXiG/KAGnEJMiG2ww=";

    private static final String TEAM = "x509:CN=ann\nsasl:bob\ndigest:eve:" + HASH;
    private static final String LOCK = "/team/hidden-name";
    private static final String CONTENT = "hidden-content";

    /** Each right includes the earlier ones. */
    private enum Right {
        NONE,
        SESSION,
        TEAM,
        SUPER
    }

    /**
     * @param subject that of the certificate; empty for none
     * @param login as for {@code --auth}; empty for none
     */
    private record Caller(String subject, String login, Right right) {}

    /** @param refusal the status for a session without the right */
    private record Row(Right needed, String refusal, Message.Builder request) {
        Row(Right needed, Message.Builder request) {
            this(needed, "NO_PERMISSION", request);
        }

        String method() {
            return request.getDescriptorForType().getName().replaceFirst("Request$", "");
        }
    }

    @TempDir
    private Path folder;

    private final List<String> settings = new ArrayList<>(List.of(
            "synod.locks.port=0", "DigestAuthenticationProvider.superDigest=super:" + SUPER_HASH, "superUser=super"));

    private @Nullable CertificateAuthority authority;
    private int runs;

    @Test
    void withoutRequiredLogins() throws Exception {
        check(
                "digest:super:test",
                new Caller("", "", Right.SESSION),
                new Caller("", "digest:eve:wrong", Right.SESSION),
                new Caller("", "digest:super:wrong", Right.SESSION),
                new Caller("", "sasl:alice:alices-secret", Right.SESSION),
                new Caller("", "sasl:bob:wrong", Right.NONE),
                new Caller("", "digest:eve:secret", Right.TEAM),
                new Caller("", "sasl:bob:bobs-secret", Right.TEAM),
                new Caller("", "digest:super:test", Right.SUPER));
    }

    @Test
    void withRequiredDigest() throws Exception {
        settings.addAll(List.of("enforce.auth.enabled=true", "enforce.auth.schemes=digest"));
        check(
                "digest:super:test",
                new Caller("", "", Right.NONE),
                new Caller("", "sasl:bob:bobs-secret", Right.NONE),
                new Caller("", "digest:guest:any", Right.SESSION),
                new Caller("", "digest:eve:secret", Right.TEAM));
    }

    @Test
    void withRequiredCertificateOrSasl() throws Exception {
        try (CertificateAuthority issuer = new CertificateAuthority("CN=authority")) {
            authority = issuer;
            settings.addAll(List.of(
                    "enforce.auth.enabled=true",
                    "enforce.auth.schemes=x509,sasl",
                    "X509AuthenticationProvider.superUser=CN=root",
                    "client.portUnification=true",
                    "ssl.clientAuth=want",
                    "ssl.keyStore.location=" + issuer.issue("CN=server").write(folder.resolve("server.p12")),
                    "ssl.keyStore.password=" + CertificateAuthority.SECRET,
                    "ssl.trustStore.location=" + issuer.writeTrust(folder.resolve("trust.p12")),
                    "ssl.trustStore.password=" + CertificateAuthority.SECRET));
            check(
                    "sasl:super:supers-secret",
                    new Caller("", "", Right.NONE),
                    new Caller("", "digest:eve:secret", Right.NONE),
                    new Caller("", "sasl:mallory:guess", Right.NONE),
                    new Caller("CN=stranger", "", Right.SESSION),
                    new Caller("CN=stranger", "digest:eve:secret", Right.TEAM),
                    new Caller("CN=ann", "", Right.TEAM),
                    new Caller("", "sasl:bob:bobs-secret", Right.TEAM),
                    new Caller("", "sasl:super:supers-secret", Right.SUPER),
                    new Caller("CN=root", "", Right.SUPER));
        }
    }

    private static List<Row> rows(LockClient root, String sequencer, String fresh) throws InterruptedException {
        long lock = root.read(LOCK).orElseThrow().instance();
        long list = root.read("/acl/team").orElseThrow().instance();
        long top = root.read("/").orElseThrow().instance();
        long old = root.open("/team/old-" + fresh, OpenMode.FILE).read().instance();
        ByteString signed = ByteString.copyFrom(Base64.getUrlDecoder().decode(sequencer));
        Access team = Access.newBuilder()
                .setRead("team")
                .setWrite("team")
                .setChange("team")
                .build();
        Access open =
                Access.newBuilder().setRead("*").setWrite("*").setChange("*").build();
        return List.of(
                new Row(Right.SESSION, KeepAliveRequest.newBuilder().setNow(true)),
                new Row(
                        Right.TEAM,
                        AcquireRequest.newBuilder().setNode(lock).setHandle(1).setMode(Mode.SHARED)),
                new Row(
                        Right.TEAM,
                        "NOT_HELD",
                        GetSequencerRequest.newBuilder().setNode(lock).setHandle(1)),
                new Row(Right.SESSION, ListLocksRequest.newBuilder()),
                new Row(Right.SESSION, ListUsageRequest.newBuilder()),
                new Row(
                        Right.TEAM,
                        "NOT_HELD",
                        ReleaseRequest.newBuilder().setNode(lock).setHandle(1)),
                new Row(Right.SESSION, CheckSequencerRequest.newBuilder().setSequencer(signed)),
                new Row(Right.SESSION, ListKeysRequest.newBuilder()),
                new Row(Right.SUPER, RotateKeyRequest.newBuilder()),
                new Row(Right.SESSION, CreateRequest.newBuilder().setPath("/" + fresh)),
                new Row(Right.TEAM, CreateRequest.newBuilder().setPath("/team/" + fresh)),
                new Row(Right.SUPER, CreateRequest.newBuilder().setPath("/acl/" + fresh)),
                new Row(Right.TEAM, ReadRequest.newBuilder().setPath(LOCK)),
                new Row(Right.SUPER, ReadRequest.newBuilder().setPath("/acl/team")),
                new Row(Right.SESSION, ListRequest.newBuilder().setPath("/")),
                new Row(Right.SESSION, ListRequest.newBuilder().setPath("/acl")),
                new Row(Right.TEAM, ListRequest.newBuilder().setPath("/team")),
                new Row(
                        Right.TEAM,
                        SetContentRequest.newBuilder().setNode(lock).setContent(ByteString.copyFromUtf8(CONTENT))),
                new Row(
                        Right.SUPER,
                        SetContentRequest.newBuilder().setNode(list).setContent(ByteString.copyFromUtf8(TEAM))),
                new Row(Right.TEAM, SetAccessRequest.newBuilder().setNode(lock).setAccess(team)),
                new Row(
                        Right.SUPER,
                        SetAccessRequest.newBuilder()
                                .setNode(list)
                                .setAccess(open.toBuilder().setWrite("").setChange(""))),
                new Row(Right.SUPER, SetAccessRequest.newBuilder().setNode(top).setAccess(open)),
                new Row(
                        Right.SUPER,
                        SetAccessRequest.newBuilder()
                                .setNode(top)
                                .setAccess(open)
                                .setSequencer(signed)),
                new Row(Right.TEAM, DeleteRequest.newBuilder().setNode(old)),
                new Row(Right.SESSION, CloseNodeRequest.newBuilder().setNode(lock)),
                new Row(Right.SESSION, CloseSessionRequest.newBuilder()));
    }

    private void check(String superLogin, Caller... callers) throws Exception {
        try (Cluster cluster = Cluster.start(new Shape(Product.SYNOD, 1), 1_000, settings, Logins.serverOptions())) {
            cluster.awaitServing();
            String address = cluster.servers().get(0).addressOf("locks");
            try (LockClient root = connect(address, tls(""), superLogin)) {
                root.write("/acl/team", TEAM.getBytes(StandardCharsets.UTF_8));
                root.write("/team/hidden-name-of-open-lock", new byte[0]);
                root.acquire("/team/hidden-name-of-open-lock");
                root.open("/team", OpenMode.EXISTING).setAccess(new AccessNames("team", "team", "team"));
                root.write(LOCK, CONTENT.getBytes(StandardCharsets.UTF_8));
                String sequencer = root.acquire(LOCK, LockOptions.SHARED, null)
                        .orElseThrow()
                        .sequencer();
                for (Caller caller : callers) {
                    LockClientSettings.Tls tls = tls(caller.subject());
                    checkJavaClient(address, tls, caller);
                    try (RawLockClient client = new RawLockClient(address, tls)) {
                        for (boolean isStreamed : List.of(false, true)) {
                            List<Row> rows = rows(root, sequencer, "node-" + ++runs);
                            checkCoverage(rows);
                            check(client, caller, rows, isStreamed);
                        }
                        checkOtherServices(client);
                        assertThat(client.step(new byte[0]).status()).isEqualTo("NEXT_TOKEN");
                        assertThat(client.step(new byte[] {-1, 0, '"'}).status())
                                .isEqualTo("NO_LOGIN");
                    }
                }
            }
            assertThat(cluster.logTails(1_000)).doesNotContain(HASH, SUPER_HASH, "-secret", "hidden-");
        }
    }

    private static void checkCoverage(List<Row> rows) {
        List<String> called = Stream.concat(
                        Stream.of("OpenSession", "Calls"), rows.stream().map(Row::method))
                .toList();
        assertThat(LocksGrpc.getServiceDescriptor().getMethods())
                .extracting(MethodDescriptor::getBareMethodName)
                .as("each method of the lock port needs a row")
                .isSubsetOf(called);
    }

    private static void check(RawLockClient client, Caller caller, List<Row> rows, boolean isStreamed)
            throws Exception {
        Answer opened = client.openSession(caller.login());
        assertThat(opened.status()).as("%s", caller).isEqualTo(caller.right() == Right.NONE ? "NO_LOGIN" : OK);
        // A caller without a session tries the first one, which belongs to the super user.
        Session session = caller.right() == Right.NONE
                ? Session.newBuilder().setId(1).setKey(1).build()
                : OpenSessionReply.parseFrom(opened.body()).getSession();
        for (Row row : rows) {
            Message request = row.request()
                    .setField(row.request().getDescriptorForType().findFieldByName("session"), session)
                    .build();
            Answer answer = isStreamed
                    ? client.callInStream(row.method(), request)
                    : client.call(LocksGrpc.SERVICE_NAME + "/" + row.method(), request, new Metadata());
            String refusal = caller.right() == Right.NONE ? "NO_SESSION" : row.refusal();
            String call = caller + " " + row.method() + " " + request;
            assertThat(answer.status()).as(call).isEqualTo(caller.right().compareTo(row.needed()) < 0 ? refusal : OK);
            String body = answer.body().toStringUtf8();
            if (caller.right() != Right.SUPER) {
                assertThat(body).as(call).doesNotContain(HASH, SUPER_HASH);
            }
            if (caller.right().compareTo(Right.TEAM) < 0) {
                assertThat(body).as(call).doesNotContain("hidden-");
            } else if (row.method().equals("ListLocks")) {
                assertThat(body).as(call).contains(LOCK, "hidden-name-of-open-lock");
            }
        }
    }

    private static void checkOtherServices(RawLockClient client) {
        for (String method : List.of(
                "grpc.health.v1.Health/Check",
                "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
                "grpc.channelz.v1.Channelz/GetServers")) {
            assertThat(client.call(method, Empty.getDefaultInstance(), new Metadata())
                            .status())
                    .isEqualTo("UNIMPLEMENTED");
        }
    }

    private static void checkJavaClient(String address, LockClientSettings.@Nullable Tls tls, Caller caller)
            throws InterruptedException {
        if (caller.right() == Right.NONE) {
            assertThatThrownBy(() -> connect(address, tls, caller.login()))
                    .isInstanceOfSatisfying(
                            LockServiceException.class,
                            e -> assertThat(e.reason()).isEqualTo(LockServiceException.Reason.NO_LOGIN))
                    .hasMessageMatching(".*(enforce.auth.schemes|SASL login failed).*");
            return;
        }
        try (LockClient client = connect(address, tls, caller.login())) {
            assertThat(client.locks().locks()).hasSize(caller.right() == Right.SESSION ? 0 : 2);
        }
    }

    private static LockClient connect(String address, LockClientSettings.@Nullable Tls tls, String login)
            throws InterruptedException {
        LockClientSettings client = LockClientSettings.of(address)
                .withTls(tls)
                .withLease(Duration.ofMinutes(1))
                .withConnectTimeout(Cluster.MAX_WAIT);
        return LockClient.connect(login.isEmpty() ? client : client.withAuth(Auth.parse(login)));
    }

    private LockClientSettings.@Nullable Tls tls(String subject) {
        if (authority == null) {
            return null;
        }
        StoreFile keys =
                subject.isEmpty() ? null : store(authority.issue(subject).write(folder.resolve("client.p12")));
        return new LockClientSettings.Tls(keys, store(folder.resolve("trust.p12")), false);
    }

    private static StoreFile store(Path file) {
        return new StoreFile(
                file.toString(), "type", file, StoreType.PKCS12, Password.of("password", CertificateAuthority.SECRET));
    }
}
