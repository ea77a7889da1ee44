package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.testkit.Wire;

/** Tests of {@code /api/v1/tree}, against a running server. */
@Tag("full")
final class TreeApiTest extends ApiTestCase {
    /** Items 109 and 111. */
    @Test
    void writesCheckTheVersionAndKeepAllBytes() throws IOException {
        Server server = alone("");
        assertThat(ok(server, operator, "POST tree/a%20b+%C3%A4", "<script>").field("path"))
                .isEqualTo("/a b+ä");
        assertThat(ok(server, viewer, "GET tree/a%20b+%C3%A4").body())
                .contains("\"value\":{\"data\":\"<script>\",\"encoding\":\"utf-8\",\"length\":8}", "\"may\":\"cdrwa\"");
        ok(server, operator, "POST tree/a?null=true");
        assertThat(ok(server, viewer, "GET tree/a").field("data")).isEqualTo("null");
        assertThat(ok(server, operator, "PUT tree/a?version=0", "new").field("version"))
                .isEqualTo("1");
        assertRefused(ask(server, operator, "PUT tree/a?version=0"), 409, "bad_version");
        try (Wire wire = session(server)) {
            assertThat(new String(read(wire, "/a", false), StandardCharsets.ISO_8859_1))
                    .contains("new");
            writeWithQuota(wire, "/q");
        }
        assertThat(ok(server, viewer, "GET tree/q").field("limits")).isEqualTo("count=10,bytes=1000");
        byte[] binary = new byte[1_000_000];
        new SplittableRandom(1).nextBytes(binary);
        assertThat(ask(server, operator, "PUT tree/a?version=1", binary).status())
                .isEqualTo(200);
        assertThat(Base64.getDecoder().decode(ok(server, viewer, "GET tree/a").field("data")))
                .isEqualTo(binary);
        assertRefused(ask(server, operator, "PUT tree/a?version=2", new byte[0xfffff]), 413, "too_large");
        assertRefused(ask(server, operator, "PUT tree/a?version=2", new byte[2_000_000]), 413, "too_large");
        assertRefused(ask(server, operator, "POST tree/a"), 409, "node_exists");
        ok(server, operator, "DELETE tree/a?version=2");
        assertRefused(ask(server, viewer, "GET tree/a"), 404, "no_node");
    }

    @Test
    void exportHasKindsAndEachChangeHasAnotherFingerprint() throws IOException {
        Server server = alone("");
        List<String> fingerprints = new ArrayList<>();
        for (String write : List.of(
                "POST tree/a",
                "POST tree/a/b",
                "PUT tree/a/b?version=0",
                "POST tree/a/b?op=acl&version=0&acl=world:anyone:r",
                "POST tree/a/box?kind=container",
                "DELETE tree/a/b?version=1")) {
            ok(server, operator, write);
            fingerprints.add(ok(server, viewer, "GET tree/a?op=count").field("fingerprint"));
        }
        assertThat(fingerprints).doesNotHaveDuplicates();
        ok(server, operator, "POST tree/other");
        assertThat(ok(server, viewer, "GET tree/a?op=count").field("fingerprint"))
                .isEqualTo(fingerprints.getLast());
        assertThat(ok(server, viewer, "GET tree/a?op=export").all("kind")).containsExactly("container");
    }

    @Test
    void writesNeedTheRoleAndThePermissionAndAreAudited() throws IOException {
        Path audit = folder.resolve("audit");
        Server server = alone("audit.enable=true\nsynod.audit.file=" + audit + "\n");
        ok(server, owner, "POST tree/own?acl=auth::cdrwa%0Aworld:anyone:r");
        assertThat(ask(server, "Accept: */*", "GET tree/own").status()).isEqualTo(401);
        assertThat(ask(server, "Authorization: digest any:thing", "GET tree/own")
                        .status())
                .isEqualTo(403);
        assertThat(ask(server, viewer, "POST tree/other").status()).isEqualTo(403);
        assertRefused(ask(server, operator, "PUT tree/own?version=0"), 403, "no_auth");
        assertRefused(ask(server, operator, "POST tree/own?op=acl&version=0&acl=world:anyone:all"), 403, "no_auth");
        assertThat(ok(server, operator, "GET tree/own").body()).contains("digest:ann:x:cdrwa", "\"may\":\"r\"");
        assertRefused(ask(server, operator, "GET tree/own?op=export"), 403, "no_auth");
        ok(server, admin, "PUT tree/own?version=0");
        close(server);
        assertThat(Files.readString(audit))
                .doesNotContain("secret")
                .containsPattern("user=127.0.0.1,ann,otto\tip=127.0.0.1\toperation=create\tznode=/own.*result=success")
                .contains("user=127.0.0.1,otto\tip=127.0.0.1\toperation=setData\tznode=/own\tresult=failure");
    }

    @Test
    void requiredLoginOfClientsAppliesHereToo() throws IOException {
        Server server = alone("enforce.auth.enabled=true\nenforce.auth.schemes=digest\n");
        ok(server, owner, "POST tree/a");
        assertRefused(ask(server, operator, "GET tree/a"), 403, "no_auth");
        assertRefused(ask(server, operator, "GET history/a"), 403, "no_auth");
        assertThat(ask(server, operator, "PUT tree/a?version=0").status()).isEqualTo(403);
    }

    /** Items 112 and 124. */
    @Test
    void hiddenZnodeAndItsOpenChildrenAppearNowhere() throws IOException {
        Server server = alone("");
        ok(server, owner, "POST tree/app");
        ok(server, owner, "POST tree/app/open", "needle");
        ok(server, owner, "POST tree/app/vault?" + PRIVATE, "needle gold");
        ok(server, owner, "POST tree/app/vault/coin?acl=world:anyone:cdrwa", "needle gold");
        try (Wire wire = session(server)) {
            read(wire, "/app/vault/coin", true);
            read(wire, "/app/open", true);
            String session = ok(server, viewer, "GET sessions").field("id");
            for (String request : List.of(
                    "tree/app?op=children",
                    "tree/?op=search&text=NEEDLE",
                    "tree/app?op=export",
                    "history/?subtree=true",
                    "top?by=paths&depth=9&window=600",
                    "top?by=watches&depth=9&window=600",
                    "sessions/" + session)) {
                assertThat(ok(server, viewer, "GET " + request).body())
                        .contains("open")
                        .doesNotContain("vault", "coin", "gold");
                assertThat(ok(server, owner, "GET " + request).body()).contains("open", "vault");
            }
        }
        assertThat(ok(server, viewer, "GET tree/app?op=export&after=/app/vault").body())
                .doesNotContain("coin");
        assertThat(ok(server, viewer, "GET tree/app?op=count").body()).contains("\"znodes\":4,\"hidden\":2");
        for (String request : List.of(
                "tree/app/vault",
                "tree/app/vault?op=children",
                "tree/app/vault?op=children&order=storage&after=a",
                "tree/app/vault?op=search&text=o&after=/app/vault",
                "history/app/vault")) {
            assertRefused(ask(server, viewer, "GET " + request), 403, "no_auth");
        }
        assertRefused(ask(server, operator, "DELETE tree/app?recursive=true"), 403, "no_auth");
        assertRefused(ask(server, operator, "POST tree/app?op=move&to=/b"), 403, "no_auth");
        assertThat(ok(server, operator, "POST tree/app?op=copy&to=/b").body()).contains("\"copied\":2,\"hidden\":2");
        ok(server, owner, "DELETE tree/app?recursive=true");
        for (String request : List.of("history/?subtree=true", "top?by=paths&depth=9&window=600")) {
            assertThat(ok(server, viewer, "GET " + request).body()).doesNotContain("vault", "coin", "gold");
        }
    }

    @Test
    void walkContinuesAfterTheHighestHiddenAncestor() throws IOException {
        Server server = alone("");
        writeAll(server, List.of("/a", "/a/b", "/a/b/c", "/a/b/c/d", "/a/b/c/d/e", "/a/b/other"));
        ok(server, owner, "POST tree/a/b/c/d?op=acl&version=0&" + PRIVATE);
        ok(server, owner, "POST tree/a/b?op=acl&version=0&" + PRIVATE);
        for (String root : List.of("", "a")) {
            for (String after : List.of("/a/b", "/a/b/c", "/a/b/c/d/e", "/a/b/c/gone/too", "/a/b/other")) {
                assertThat(ok(server, viewer, "GET tree/" + root + "?op=export&after=" + after)
                                .all("path"))
                        .noneMatch(path -> path.startsWith("/a/"));
            }
        }
    }

    @Test
    void answersStayNearTheSizeOfTheirData() throws IOException {
        Server server = alone("");
        ok(server, operator, "POST tree/zeros", "\0".repeat(300));
        assertThat(ok(server, viewer, "GET tree/zeros").field("data")).isEqualTo("A".repeat(400));
        ok(server, operator, "POST tree/text", "ä\t\r\n");
        assertThat(ok(server, viewer, "GET tree/text").field("data")).isEqualTo("ä\\t\\r\\n");
        writeAll(server, family("/" + "x".repeat(300_000), 6));
        Answer page = ok(server, viewer, "GET tree/?op=search&text=n100&limit=1000");
        assertThat(page.all("inName")).hasSize(4);
        assertThat(page.field("next").equals("null")).isFalse();
    }

    @Test
    void passwordOutsideAsciiGivesTheIdentityOfAClient() throws IOException, NoSuchAlgorithmException {
        String hash = Base64.getEncoder()
                .encodeToString(
                        MessageDigest.getInstance("SHA-1").digest("super:pässe".getBytes(StandardCharsets.UTF_8)));
        Server server = alone("DigestAuthenticationProvider.superDigest=super:" + hash + "\n");
        ok(server, admin, "POST tree/a?acl=ip:10.0.0.1:cdrwa");
        ok(server, "Authorization: digest super:pässe", "GET tree/a");
        ok(server, viewer + "\r\nSynod-Login: digest super:pässe", "GET tree/a");
        // Mirrors send ISO-8859-1.
        assertThat(raw(server, "Host: here\r\nAuthorization: digest super:pässe"))
                .startsWith("HTTP/1.1 200");
    }

    private static String raw(Server server, String headers) throws IOException {
        try (Wire wire = new Wire(ports(server).adminPort())) {
            wire.sendRaw(
                    ("GET /api/v1/tree/ HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(StandardCharsets.ISO_8859_1));
            return wire.rest();
        }
    }

    /** A znode comes and goes while the pieces are on their way. */
    @Test
    void restOfADeleteHasOnlyConfirmedZnodes() throws Exception {
        Server server = alone("");
        writeAll(server, family("/a", 4_200));
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> other = CompletableFuture.runAsync(
                () -> {
                    while (!isDone.get()) {
                        ok(server, operator, "POST tree/a/new");
                        // A piece may have deleted it, with a matching count.
                        ask(server, operator, "DELETE tree/a/new?version=-1");
                    }
                },
                task -> new Thread(task).start());
        try {
            for (int pieces = 0; pieces < 8; ) {
                int count =
                        1 + Integer.parseInt(ok(server, viewer, "GET tree/a").field("descendants"));
                Answer piece = ask(server, operator, "DELETE tree/a?recursive=true&count=" + count);
                if (piece.status() == 200) {
                    assertThat(Integer.parseInt(piece.field("remaining"))).isEqualTo(count - 500);
                    pieces++;
                } else {
                    assertThat(piece.field("code")).isIn("count_changed", "no_node");
                }
            }
        } finally {
            isDone.set(true);
            other.get();
        }
    }

    /** Item 110. */
    @Test
    @Tag("larger")
    void childrenComeSortedInPages() throws IOException {
        int count = Math.min(100_000, 100 * Integer.getInteger("synod.seeds", 100));
        Server server = alone("");
        List<String> paths = family("/many", count);
        writeAll(server, paths);
        List<String> found = new ArrayList<>(List.of("/many"));
        for (String after = ""; !after.equals("null"); ) {
            Answer page = ok(server, viewer, "GET tree/many?op=children&limit=5000&after=" + after);
            page.all("name").forEach(name -> found.add("/many/" + name));
            after = page.field("next");
        }
        assertThat(found.equals(paths)).isTrue();
        assertThat(ok(server, viewer, "GET tree/many?op=children&match=N1005123")
                        .all("name"))
                .containsExactly("n1005123");
    }

    @Test
    void childrenComeInTheOrderOfTheStorage() throws IOException {
        Server server = alone("");
        List<String> paths = family("/many", 300);
        writeAll(server, paths);
        // A cursor with children must not lead the walk down to them.
        writeAll(server, paths.stream().skip(1).map(path -> path + "/below").toList());
        List<String> found = new ArrayList<>(List.of("/many"));
        for (String after = ""; !after.equals("null"); ) {
            Answer page = ok(server, viewer, "GET tree/many?op=children&order=storage&limit=70&after=" + after);
            assertThat(page.all("name")).hasSizeLessThanOrEqualTo(70);
            page.all("name").forEach(name -> found.add("/many/" + name));
            after = page.field("next");
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(paths);
        assertThat(ok(server, viewer, "GET tree/many?op=children&order=storage&match=N1000123")
                        .all("name"))
                .containsExactly("n1000123");
    }

    /** Item 113. */
    @Test
    void subtreeIsCopiedChangedAndDeletedInPieces() throws IOException {
        Server server = alone("");
        writeAll(server, family("/a", 300));
        writeAll(server, family("/a/deep", 900));
        assertThat(inPieces(server, "POST tree/a?op=copy&to=/b", "copied")).containsExactly("500", "500", "202");
        assertThat(inPieces(server, "GET tree/b?op=search&text=n10002&limit=150", "path"))
                .hasSize(200)
                .doesNotHaveDuplicates();
        assertThat(inPieces(server, "GET tree/b?op=export", "path")).hasSize(1_202);
        assertRefused(ask(server, owner, "POST tree/b?op=acl&recursive=true&acl=ip:10.0.0.1:all"), 400, "bad_argument");
        assertThat(inPieces(server, "POST tree/b?op=acl&recursive=true&" + PRIVATE, "changed"))
                .containsExactly("500", "500", "202");
        assertRefused(ask(server, viewer, "GET tree/b/deep/n1000899"), 403, "no_auth");
        assertRefused(ask(server, owner, "POST tree/a?op=move&to=/c"), 413, "too_large");
        assertRefused(ask(server, owner, "DELETE tree/a?recursive=true&count=1201"), 409, "count_changed");
        List<String> remaining = new ArrayList<>();
        for (String count = "1202"; !count.equals("0"); remaining.add(count)) {
            count = ok(server, owner, "DELETE tree/a?recursive=true&count=" + count)
                    .field("remaining");
        }
        assertThat(remaining).containsExactly("702", "202", "0");
        assertRefused(ask(server, viewer, "GET tree/a"), 404, "no_node");
    }

    private List<String> inPieces(Server server, String request, String field) {
        Answer piece = ok(server, owner, request);
        List<String> values = new ArrayList<>(piece.all(field));
        while (!piece.field("next").equals("null")) {
            piece = ok(server, owner, request + "&after=" + piece.field("next"));
            values.addAll(piece.all(field));
        }
        return values;
    }

    @Test
    void atomicDeleteIsAllOrNothing() throws IOException {
        Server server = alone("");
        writeAll(server, family("/a", 600));
        String delete = "DELETE tree/a?recursive=true&atomic=true&count=";
        assertRefused(ask(server, operator, delete + 600), 409, "count_changed");
        // The operator may not read the first znode, and may not delete the second.
        for (String acl : List.of("cdwa", "cra")) {
            ok(server, owner, "POST tree/a/n1000599?op=acl&version=-1&" + PRIVATE + "%0Aworld:anyone:" + acl);
            assertRefused(ask(server, operator, delete + 601), 403, "no_auth");
        }
        assertThat(ok(server, viewer, "GET tree/a").field("descendants")).isEqualTo("600");

        assertThat(ok(server, owner, delete + 601).field("remaining")).isEqualTo("0");
        assertRefused(ask(server, viewer, "GET tree/a"), 404, "no_node");
    }

    @Test
    void moveIsAllOrNothing() throws IOException {
        Server server = alone("");
        writeAll(server, List.of("/a", "/a/b", "/taken"));
        assertRefused(ask(server, operator, "POST tree/a?op=move&to=/taken"), 409, "node_exists");
        assertThat(ok(server, operator, "POST tree/a?op=move&to=/c").field("moved"))
                .isEqualTo("2");
        assertThat(ok(server, viewer, "GET tree/c/b").field("data")).isEqualTo("x");
        assertRefused(ask(server, viewer, "GET tree/a"), 404, "no_node");
    }

    @Test
    void anEphemeralZnodeIsNeitherCopiedNorMoved() throws IOException {
        Server server = alone("");
        try (Wire wire = session(server)) {
            write(wire, "/a", "x");
            byte[] ephemeral = create("/a/own", "x");
            // The request ends with its flags.
            ephemeral[ephemeral.length - 1] = 1;
            wire.sendFrame(ephemeral);
            wire.receiveFrame();
            assertRefused(ask(server, operator, "POST tree/a/own?op=copy&to=/b"), 409, "ephemeral");
            assertRefused(ask(server, operator, "POST tree/a?op=move&to=/b"), 409, "ephemeral");
            assertThat(ok(server, operator, "POST tree/a?op=copy&to=/b").field("copied"))
                    .isEqualTo("1");
        }
    }

    @Test
    void wrongInputGetsAPreciseError() throws IOException {
        Server server = alone("");
        writeAll(server, List.of("/a"));
        for (String request : List.of(
                "GET tree/a/",
                "GET tree//a",
                "GET tree/a/../b",
                "GET tree/%00",
                "GET tree/a?op=x",
                "GET tree/a?op=children&limit=0",
                "GET tree/a?op=children&order=size",
                "GET tree/a?op=children&order=storage&after=b/c",
                "GET tree/a?op=children&limit=99999999999",
                "GET tree/a?op=search",
                "GET tree/a?op=search&text=",
                "GET tree/a?op=export&after=/b",
                "PUT tree/a",
                "PUT tree/a?version=x",
                "POST tree/b?acl=world",
                "POST tree/b?acl=world:anyone:x",
                "POST tree/b?acl=digest:ann:x:cdrwa%0Aworld:anyone:r",
                "POST tree/a?op=acl&recursive=true&acl=digest:ann:x:cdrwa",
                "POST tree/a?op=copy",
                "POST tree/a?op=copy&to=/a/b",
                "POST tree/?op=move&to=/b",
                "GET history/a?before=0xffffffffffffffff-0",
                "GET top?by=x",
                "GET top?window=5",
                "GET top?depth=0",
                "GET sessions/x",
                "GET sessions?after=0x",
                "GET locks?after=-1",
                "GET now?member=7",
                "GET now?since=x")) {
            assertRefused(ask(server, admin, request), 400, "bad_argument");
        }
        assertRefused(ask(server, admin, "POST tree/b?acl=nobody:x:r"), 400, "invalid_acl");
        assertRefused(ask(server, admin, "DELETE tree/?recursive=true"), 400, "bad_arguments");
        assertRefused(ask(server, admin + "\r\nSynod-Login: x", "GET tree/"), 400, "bad_argument");
        assertThat(ask(server, admin, "GET tree/%zz").status()).isEqualTo(400);
        assertThat(ask(server, admin, "DELETE history/a").status()).isEqualTo(405);
        assertThat(ask(server, admin + "\r\nOrigin: http://evil.example", "DELETE tree/a?version=0")
                        .status())
                .isEqualTo(403);
        try (Wire wire = open(server, admin + "\r\nTransfer-Encoding: chunked", "PUT tree/a?version=0")) {
            wire.sendRaw("2\r\nab\r\nzz\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(wire.rest()).startsWith("HTTP/1.1 400");
        }
        assertThat(ok(server, viewer, "GET tree/a").field("data")).isEqualTo("x");
    }

    @Test
    void everythingExceptTheHistoryWorksWithZab() throws IOException {
        zabEnsemble(2, sharedTokens());
        for (Server server : servers) {
            ok(server, owner, "POST tree/a?" + PRIVATE, "one");
            assertRefused(ask(server, operator, "PUT tree/a?version=0"), 403, "no_auth");
            assertRefused(ask(server, admin, "DELETE tree/a?recursive=true&atomic=true"), 501, "unsupported");
            ok(server, admin, "DELETE tree/a?recursive=true");
            List.of("top", "sessions", "locks", "settings").forEach(route -> ok(server, viewer, "GET " + route));
            await(() -> ok(server, viewer, "GET now")
                    .body()
                    .contains("\"problem\":null,\"attention\":[],\"members\":null"));
            assertRefused(ask(server, viewer, "GET history/a"), 501, "unsupported");
        }
    }
}
