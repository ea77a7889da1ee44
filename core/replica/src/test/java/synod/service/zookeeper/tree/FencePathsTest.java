package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;

class FencePathsTest {
    private static final Bytes LOCK = Paths.of("/jobs/50%");
    private static final Bytes FENCE = Paths.of("/synod/fences/jobs%2F50%25");
    private static final Bytes DATA = Paths.of("/data");
    private static final Caller CLIENT = new Caller(1, List.of(Identity.of("super", "")));

    private final Tree tree = new Tree();
    private final Changes changes = new Changes();
    private long zxid;

    private void write(boolean isHeld) {
        FencePaths.write(tree, FencePaths.of(LOCK), LOCK, isHeld, ++zxid, 0, changes);
    }

    private @Nullable ErrorCode send(Request request) {
        Reply reply = tree.execute(request, CLIENT, ++zxid, 0, changes);
        return reply instanceof Reply.Failed failed ? failed.code() : null;
    }

    private boolean writeWithCheck(int version) {
        Request multi = new Request.Multi(
                List.of(new Request.Check(FENCE, version), new Request.SetData(DATA, Bytes.EMPTY, -1)));
        Reply.Multi reply = (Reply.Multi) tree.execute(multi, CLIENT, ++zxid, 0, changes);
        return reply.results().stream().noneMatch(part -> part instanceof Reply.Failed);
    }

    @Test
    void checkFailsAfterLockHasPassedOn() {
        send(new Request.Create(DATA, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT, false));
        write(true);
        assertThat(FencePaths.of(LOCK)).isEqualTo(FENCE);
        assertThat(writeWithCheck(1)).isTrue();
        write(true);
        assertThat(writeWithCheck(1)).isFalse();
        assertThat(writeWithCheck(3)).isTrue();
        write(false);
        assertThat(writeWithCheck(3)).isFalse();
    }

    /** A new znode would begin with version 0 and accept old checks again. */
    @Test
    void noClientMayWriteFences() {
        write(true);
        Bytes other = Paths.of("/synod/fences/other");
        assertThat(send(new Request.Delete(FENCE, -1))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(send(new Request.SetData(FENCE, Bytes.EMPTY, -1))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(send(new Request.SetAcl(FENCE, Acl.OPEN, -1))).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(send(new Request.Create(other, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT, false)))
                .isEqualTo(ErrorCode.NO_AUTH);
        assertThat(send(new Request.Delete(Paths.of("/synod"), -1))).isEqualTo(ErrorCode.NOT_EMPTY);
    }

    @Test
    void deletedFencesLeaveTheirHighestVersion() {
        write(true);
        write(true);
        write(false);
        assertThat(FencePaths.firstVersion(tree, FENCE)).isZero();
        assertThat(FencePaths.delete(tree, FENCE, ++zxid, 0, changes)).isTrue();
        assertThat(tree.find(FENCE, new Znode())).isFalse();
        assertThat(FencePaths.delete(tree, FENCE, zxid + 1, 0, changes)).isFalse();
        assertThat(FencePaths.firstVersion(tree, FENCE)).isEqualTo(4);
        FencePaths.leap(tree, 100, changes);
        assertThat(FencePaths.firstVersion(tree, FENCE)).isGreaterThanOrEqualTo(104);
    }

    @Test
    void versionNeverMeansAny() {
        assertThat(FencePaths.next(-2, true)).isEqualTo(1);
        assertThat(FencePaths.next(-3, true)).isEqualTo(1);
    }

    @Test
    void clientsCannotBlockFencesOrCreateAnyNumber() {
        assertThat(send(new Request.Create(Paths.SYNOD, null, Acl.OPEN, CreateMode.EPHEMERAL, false)))
                .isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(FencePaths.isUsed(tree, FENCE, true)).isTrue();
        for (int i = 0; i < FencePaths.MAX_FENCES; i++) {
            changes.clear();
            FencePaths.write(tree, FencePaths.of(Paths.of("/" + i)), LOCK, true, ++zxid, 0, changes);
        }
        assertThat(FencePaths.isUsed(tree, FENCE, true)).isFalse();
        assertThat(FencePaths.isUsed(tree, FencePaths.of(Paths.of("/1")), false))
                .isTrue();
    }
}
