package synod.service.locks.master;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.locks.state.AclNames;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockNode;
import synod.service.locks.state.LockStatus;
import synod.tree.Identity;
import synod.tree.Paths;

/** The permissions that the master checks outside the log. */
final class LockPermissionsTest {
    private static final String TEAM = "digest:ann:hash";

    private final LockServer server = new LockServer();
    private long root;
    private long ann;
    private long guest;

    @BeforeEach
    void openSessions() {
        server.lead();
        root = open("super", "");
        ann = open("digest", "ann:hash");
        guest = open("ip", "10.0.0.1");
        create("/acl/team", false, TEAM, null);
    }

    private long open(String scheme, String id) {
        server.clients.onConnected(1, Bytes.EMPTY, List.of(Identity.of(scheme, id)));
        return server.open();
    }

    private long create(String path, boolean isDirectory, String content, @Nullable AclNames acl) {
        return server.command(
                        root, new LockCommand.Create(root, Paths.of(path), isDirectory, false, Paths.of(content), acl))
                .value();
    }

    private static AclNames lists(String read, String write, String change) {
        return new AclNames(Paths.of(read), Paths.of(write), Paths.of(change));
    }

    private LockStatus setLists(long session, String path, AclNames acl) {
        long node = Objects.requireNonNull(server.table.node(Paths.of(path))).instance();
        return server.command(session, new LockCommand.SetAcl(session, node, acl, LockCommand.ANY_GENERATION))
                .status();
    }

    private LockReply read(long session, LockOperation operation, String path) {
        return server.call(operation, session, 7, LockRequest.read(Paths.of(path), 0));
    }

    private List<String> locks(long session) throws MalformedBytesException {
        return server.call(LockOperation.LOCKS, session, 7, LockRequest.number(0)).readLocks().nodes().stream()
                .map(node -> Paths.text(node.path()))
                .toList();
    }

    @Test
    void listsOfTheRootNeedTheSuperUserOrANamedList() {
        assertThat(setLists(ann, "/", lists("*", "*", "team"))).isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(setLists(root, "/", lists("*", "*", "team"))).isEqualTo(LockStatus.OK);
        assertThat(setLists(guest, "/", AclNames.OPEN)).isEqualTo(LockStatus.NO_PERMISSION);
        assertThat(setLists(ann, "/", AclNames.OPEN)).isEqualTo(LockStatus.OK);
        create("/open", false, "", null);
        assertThat(setLists(guest, "/open", lists("*", "*", ""))).isEqualTo(LockStatus.OK);
    }

    @Test
    void filesOfListsAreOnlyForNamedReadersAndWriters() {
        assertThat(read(ann, LockOperation.READ, "/acl/team").status()).isEqualTo(LockStatus.NO_PERMISSION);
        for (AclNames acl : List.of(lists("team", "", ""), lists("*", "team", ""), lists("team", "*", "*"))) {
            setLists(root, "/acl/team", acl);
            assertThat(read(ann, LockOperation.READ, "/acl/team").status()).isEqualTo(LockStatus.OK);
            assertThat(read(guest, LockOperation.READ, "/acl/team").status()).isEqualTo(LockStatus.NO_PERMISSION);
        }
        create("/aclx", false, "", null);
        assertThat(read(guest, LockOperation.READ, "/aclx").status()).isEqualTo(LockStatus.OK);
    }

    @Test
    void directoryHidesChecksumsOfUnreadableFiles() throws MalformedBytesException {
        LockReply.Child hidden =
                read(guest, LockOperation.LIST, "/acl").readChildren().nodes().get(0);
        LockReply.Child shown =
                read(root, LockOperation.LIST, "/acl").readChildren().nodes().get(0);
        assertThat(hidden.contentLength()).isZero();
        assertThat(hidden.node().checksum()).isEqualTo(LockNode.checksum(Bytes.EMPTY));
        assertThat(shown.contentLength()).isEqualTo(TEAM.length());
        assertThat(shown.node().checksum()).isEqualTo(LockNode.checksum(Paths.of(TEAM)));
    }

    @Test
    void nearestNamedListDecidesWhoSeesALock() throws MalformedBytesException {
        create("/vault", true, "", lists("", "", ""));
        server.acquire(root, 1, create("/open", false, "", AclNames.OPEN), 0);
        server.acquire(root, 2, create("/vault/open", false, "", AclNames.OPEN), 0);
        server.acquire(root, 3, create("/vault/team", false, "", lists("team", "", "")), 0);
        assertThat(locks(guest)).containsExactly("/open");
        assertThat(locks(ann)).containsExactly("/open", "/vault/team");
        assertThat(locks(root)).hasSize(3);
    }

    @Test
    void sessionFromBeforeTheRequirementOfALoginEnds() {
        server.requiredSchemes.add(Paths.of("digest"));
        Bytes keepAlive = LockRequest.keepAlive(0, List.of(), null, true);
        assertThat(server.call(LockOperation.KEEP_ALIVE, guest, 7, keepAlive).status())
                .isEqualTo(LockStatus.NO_SESSION);
        assertThat(read(guest, LockOperation.READ, "/").status()).isEqualTo(LockStatus.NO_SESSION);
        assertThat(read(ann, LockOperation.READ, "/").status()).isEqualTo(LockStatus.OK);
    }
}
