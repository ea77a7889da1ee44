package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.tree.storage.MalformedSnapshotException;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;

/** Creates in subtrees with the mark of {@link InheritedAcls}. */
final class InheritedAclsTest {
    private static final Identity ANN = Identity.of("sasl", "ann");
    private static final List<Acl> TEAM = List.of(Acl.of(Acl.ALL, "sasl", "ann"), Acl.of(Acl.CREATE, "sasl", "bob"));
    private static final List<Acl> OWN = List.of(Acl.of(Acl.ALL, "sasl", "ann"));

    private final Changes changes = new Changes();
    private Tree tree = new Tree();
    private Caller caller = at(FeatureLevel.SEVENTH, ANN);
    private long zxid;

    private static Caller at(int level, Identity... identities) {
        return new Caller(1, List.of(identities), false, level);
    }

    @BeforeEach
    void mark() {
        send(create("/team", TEAM));
        assertThat(send(setAcl("/team", InheritedAcls.marked(TEAM)))).isInstanceOf(Reply.AclSet.class);
    }

    private static Request.Create create(String path, List<Acl> acl) {
        return new Request.Create(Paths.of(path), null, acl, CreateMode.PERSISTENT, false);
    }

    private static Request setAcl(String path, List<Acl> acl) {
        return new Request.SetAcl(Paths.of(path), acl, -1);
    }

    private Reply send(Request... parts) {
        return tree.execute(
                parts.length == 1 ? parts[0] : new Request.Multi(List.of(parts)), caller, ++zxid, 0, changes);
    }

    private List<Acl> acl(String path) {
        return Objects.requireNonNull(tree.rows().find(Paths.of(path)), path).acl();
    }

    private List<Acl> ofOpenCreate(String path) {
        send(create(path, Acl.OPEN));
        return acl(path);
    }

    @ParameterizedTest
    @EnumSource
    void eachKindOfZnodeInherits(CreateMode mode) {
        Reply reply = send(new Request.Create(Paths.of("/team/a"), null, Acl.OPEN, mode, mode.hasTtl() ? 9 : -1, true));
        assertThat(acl(Paths.text(((Reply.Created) reply).path()))).isEqualTo(TEAM);
    }

    @Test
    void aZnodeGetsTheAclOfItsParentAtAnyDepth() {
        send(new Request.CreateIfMissing(create("/team/a", Acl.OPEN)));
        assertThat(ofOpenCreate("/team/a/b")).isEqualTo(TEAM);
        send(create("/team/own", OWN));
        assertThat(acl("/team/own")).isEqualTo(OWN);
        assertThat(ofOpenCreate("/team/own/b")).isEqualTo(OWN);
    }

    @Test
    void nothingChangesOutsideTheSubtreeOrAfterTheMarkIsGone() {
        send(create("/team2", TEAM));
        assertThat(ofOpenCreate("/team2/a")).isEqualTo(Acl.OPEN);
        send(setAcl("/team", TEAM));
        assertThat(tree.hasInheritedAcls()).isFalse();
        assertThat(ofOpenCreate("/team/a")).isEqualTo(Acl.OPEN);
    }

    @Test
    void aMultiSeesItsEarlierParts() {
        send(create("/team/own", OWN), create("/team/own/a", Acl.OPEN), create("/team/own/a/b", Acl.OPEN));
        assertThat(acl("/team/own/a/b")).isEqualTo(OWN);

        send(new Request.DeleteRecursive(Paths.of("/team"), 9), create("/team", OWN), create("/team/a", Acl.OPEN));
        assertThat(acl("/team/a")).isEqualTo(Acl.OPEN);
        assertThat(tree.hasInheritedAcls()).isFalse();

        send(create("/new", InheritedAcls.marked(OWN)), create("/new/a", Acl.OPEN), create("/new/a/b", Acl.OPEN));
        assertThat(acl("/new/a/b")).isEqualTo(OWN);
    }

    @Test
    void theRootCanHaveTheMark() {
        send(setAcl("/", InheritedAcls.marked(OWN)));
        assertThat(ofOpenCreate("/a")).isEqualTo(OWN);
    }

    @Test
    void restoresAndImportsKeepTheOpenAcl() {
        send(create("/team/imported", InheritedAcls.EXACTLY_OPEN));
        assertThat(acl("/team/imported")).isEqualTo(Acl.OPEN);
        caller = at(FeatureLevel.SEVENTH, ANN, Identity.of("restore", "0x1"));
        assertThat(ofOpenCreate("/team/restored")).isEqualTo(Acl.OPEN);
    }

    @Test
    void onlyAnAdminChangesTheMarkAndItGrantsNothing() {
        caller = at(FeatureLevel.SEVENTH, Identity.of("sasl", "bob"));
        assertThat(send(setAcl("/team", TEAM))).isEqualTo(Reply.Failed.of(ErrorCode.NO_AUTH));
        assertThat(ofOpenCreate("/team/a")).isEqualTo(TEAM);
        assertThat(send(setAcl("/team/a", InheritedAcls.marked(TEAM)))).isEqualTo(Reply.Failed.of(ErrorCode.NO_AUTH));
    }

    @Test
    void theMarkMovesToTheEndAndIsNoAclByItself() {
        send(setAcl("/team", List.of(InheritedAcls.MARK, OWN.get(0), InheritedAcls.MARK)));
        assertThat(acl("/team")).containsExactly(OWN.get(0), InheritedAcls.MARK);
        for (Acl entry : List.of(InheritedAcls.MARK, Acl.of(Acl.READ, "synod", "inherit"))) {
            assertThat(send(setAcl("/team", List.of(entry)))).isEqualTo(Reply.Failed.of(ErrorCode.INVALID_ACL));
        }
    }

    /** A mirror of the sixth level can have copied a mark. */
    @Test
    void earlierLevelsRefuseTheMarkAndIgnoreIt() {
        caller = at(FeatureLevel.SIXTH, ANN);
        List<Acl> marked = InheritedAcls.marked(OWN);
        assertThat(send(create("/new", marked))).isEqualTo(Reply.Failed.of(ErrorCode.INVALID_ACL));
        assertThat(send(setAcl("/team", marked))).isEqualTo(Reply.Failed.of(ErrorCode.INVALID_ACL));
        assertThat(ofOpenCreate("/team/a")).isEqualTo(Acl.OPEN);
    }

    @Test
    void aSnapshotKeepsTheMark() throws MalformedSnapshotException {
        TreeLoader loader = new TreeLoader();
        loader.accept(Bytes.wrap(SnapshotTest.image(tree)));
        tree = loader.finish();
        assertThat(ofOpenCreate("/team/a")).isEqualTo(TEAM);
    }
}
