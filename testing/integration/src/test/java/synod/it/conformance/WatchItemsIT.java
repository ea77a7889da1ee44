package synod.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.WatcherType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import synod.testkit.Shape;

/** Tests of watches: events, their order, and removal: items 123 to 147. */
@ParameterizedClass
@MethodSource("synod.it.conformance.ConformanceTestCase#standalone")
@Tag("full")
class WatchItemsIT extends RawSessionTestCase {
    WatchItemsIT(Shape shape) {
        super(shape);
    }

    @Test
    void item123ExistsWatchReportsCreation() throws IOException {
        zk.exists(at("/a"), true).is(Code.NONODE);
        other.create(at("/a")).ok();
        assertThat(zk.events()).containsExactly(created(at("/a")));
    }

    @Test
    void item124DataWatchReportsOneEvent() throws IOException {
        zk.create(at("/a")).ok();
        zk.exists(at("/a"), true).ok();
        zk.get(at("/a"), true).ok();
        other.set(at("/a"), "1").ok();
        assertThat(zk.events()).as("one event for two watches").containsExactly(changed(at("/a")));
        other.set(at("/a"), "2").ok();
        assertThat(zk.events()).isEmpty();

        zk.get(at("/a"), true).ok();
        other.delete(at("/a")).ok();
        assertThat(zk.events()).containsExactly(deleted(at("/a")));
        other.create(at("/a")).ok();
        assertThat(zk.events()).isEmpty();

        zk.exists(at("/a"), true).ok();
        other.delete(at("/a")).ok();
        assertThat(zk.events()).containsExactly(deleted(at("/a")));
    }

    @Test
    void item125ChildWatchReportsCreatedAndDeletedChildren() throws IOException {
        zk.children(root, true).ok();
        other.create(at("/a")).ok();
        assertThat(zk.events()).containsExactly(childrenChanged(root));

        zk.call(OpCode.getChildren2, new GetChildren2Request(root, true)).ok();
        other.set(at("/a"), "1").ok();
        other.set(root, "1").ok();
        other.create(at("/a/deeper")).ok();
        assertThat(zk.events()).isEmpty();
        other.delete(at("/a/deeper")).ok();
        other.delete(at("/a")).ok();
        assertThat(zk.events()).containsExactly(childrenChanged(root));
        other.create(at("/b")).ok();
        assertThat(zk.events()).isEmpty();
    }

    @Test
    void item126DeletionCausesOneEventPerConnection() throws IOException {
        zk.create(at("/a")).ok();
        zk.create(at("/b")).ok();
        zk.children(at("/a"), true).ok();
        zk.children(at("/b"), true).ok();
        zk.get(at("/b"), true).ok();
        other.delete(at("/a")).ok();
        assertThat(zk.events()).containsExactly(deleted(at("/a")));
        other.delete(at("/b")).ok();
        assertThat(zk.events()).containsExactly(deleted(at("/b")));
        other.create(at("/b")).ok();
        other.create(at("/b/c")).ok();
        assertThat(zk.events()).as("both watches were removed").isEmpty();
    }

    @Test
    void item127DeletionIsReportedForTheChildFirst() throws IOException {
        zk.create(at("/a")).ok();
        zk.children(root, true).ok();
        zk.get(at("/a"), true).ok();
        other.delete(at("/a")).ok();
        assertThat(zk.events()).containsExactly(deleted(at("/a")), childrenChanged(root));
    }

    @Test
    void item128CreationIsReportedForTheChildFirst() throws IOException {
        zk.children(root, true).ok();
        zk.exists(at("/a"), true).is(Code.NONODE);
        other.create(at("/a")).ok();
        assertThat(zk.events()).containsExactly(created(at("/a")), childrenChanged(root));
    }

    @Test
    void item129RootCanHaveAChildWatch() throws IOException {
        String top = root + "top";
        zk.children("/", true).ok();
        other.create(top).ok();
        assertThat(zk.events()).containsExactly(childrenChanged("/"));
        zk.children("/", true).ok();
        other.delete(top).ok();
        assertThat(zk.events()).containsExactly(childrenChanged("/"));
    }

    @Test
    void item130OnlyExistsWatchesMissingZnodes() throws IOException {
        zk.get(at("/a"), true).is(Code.NONODE);
        zk.children(at("/a"), true).is(Code.NONODE);
        zk.exists(at("/b"), true).is(Code.NONODE);
        other.create(at("/a")).ok();
        other.create(at("/a/child")).ok();
        other.set(at("/a"), "1").ok();
        assertThat(zk.events()).isEmpty();
        other.create(at("/b")).ok();
        assertThat(zk.events()).containsExactly(created(at("/b")));
    }

    @Test
    void item131SetAclTriggersNoWatch() throws IOException {
        zk.create(at("/a")).ok();
        zk.get(at("/a"), true).ok();
        zk.children(at("/a"), true).ok();
        zk.children(root, true).ok();
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT).ok();
        zk.addWatch(root, AddWatchMode.PERSISTENT_RECURSIVE).ok();
        other.setAcl(at("/a"), Ids.OPEN_ACL_UNSAFE).ok();
        assertThat(zk.events()).isEmpty();
        other.set(at("/a"), "1").ok();
        assertThat(zk.events()).as("the watches were set").containsExactly(changed(at("/a")));
    }

    @Test
    void item132EventArrivesBeforeTheReplyToTheOwnWrite() throws IOException {
        zk.exists(at("/a"), true).is(Code.NONODE);
        zk.create(at("/a")).ok();
        assertThat(zk.receivedEvents()).containsExactly(created(at("/a")));
        zk.get(at("/a"), true).ok();
        zk.set(at("/a"), "1").ok();
        assertThat(zk.receivedEvents()).containsExactly(changed(at("/a")));
        zk.children(root, true).ok();
        zk.exists(at("/a"), true).ok();
        zk.delete(at("/a")).ok();
        assertThat(zk.receivedEvents()).containsExactly(deleted(at("/a")), childrenChanged(root));
    }

    @Test
    void item133EventArrivesBeforeTheNewData() throws IOException {
        zk.create(at("/a")).ok();
        for (int i = 0; i < 50; i++) {
            String next = "v" + i;
            zk.get(at("/a"), true).ok();
            other.send(OpCode.setData, new SetDataRequest(at("/a"), bytes(next), -1));
            while (!zk.data(at("/a")).equals(next)) {
                assertThat(zk.receivedEvents())
                        .as("no event before the reply with the old data")
                        .isEmpty();
            }
            assertThat(zk.receivedEvents()).containsExactly(changed(at("/a")));
            other.receive().ok();
        }
    }

    @Test
    void item134EventContainsTheZxidOfItsChange() throws IOException {
        zk.addWatch(root, AddWatchMode.PERSISTENT).ok();
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT).ok();
        long create = other.create(at("/a")).ok().zxid();
        long set = other.set(at("/a"), "1").ok().zxid();
        assertThat(other.stat(at("/a")).getCzxid()).isEqualTo(create);
        assertThat(other.stat(at("/a")).getMzxid()).isEqualTo(set);
        long delete = other.delete(at("/a")).ok().zxid();
        assertThat(other.stat(root).getPzxid()).isEqualTo(delete);
        zk.ping();
        assertThat(zk.takeEvents())
                .containsExactly(
                        new RawSession.WatchEvent(EventType.NodeCreated, at("/a"), create),
                        new RawSession.WatchEvent(EventType.NodeChildrenChanged, root, create),
                        new RawSession.WatchEvent(EventType.NodeDataChanged, at("/a"), set),
                        new RawSession.WatchEvent(EventType.NodeDeleted, at("/a"), delete),
                        new RawSession.WatchEvent(EventType.NodeChildrenChanged, root, delete));
    }

    @Test
    void item135EachWatchingConnectionGetsOneEvent() throws IOException {
        zk.create(at("/a")).ok();
        List<RawSession> watchers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            RawSession watcher = open();
            watcher.get(at("/a"), true).ok();
            watcher.exists(at("/a"), true).ok();
            watchers.add(watcher);
        }
        other.set(at("/a"), "1").ok();
        other.set(at("/a"), "2").ok();
        for (RawSession watcher : watchers) {
            assertThat(watcher.events()).containsExactly(changed(at("/a")));
        }
    }

    @Test
    void item136PersistentWatchStaysUntilRemoved() throws IOException {
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT).ok();
        for (int i = 0; i < 2; i++) {
            other.create(at("/a")).ok();
            other.set(at("/a"), "1").ok();
            other.set(at("/a"), "2").ok();
            other.create(at("/a/b")).ok();
            other.set(at("/a/b"), "1").ok();
            other.delete(at("/a/b")).ok();
            other.delete(at("/a")).ok();
            assertThat(zk.events())
                    .containsExactly(
                            created(at("/a")),
                            changed(at("/a")),
                            changed(at("/a")),
                            childrenChanged(at("/a")),
                            childrenChanged(at("/a")),
                            deleted(at("/a")));
        }
    }

    @Test
    void item137RootCanHaveAPersistentWatch() throws IOException {
        zk.addWatch("/", AddWatchMode.PERSISTENT).ok();
        other.create(root + "top").ok();
        other.create(root + "top/child").ok();
        other.delete(root + "top/child").ok();
        other.delete(root + "top").ok();
        assertThat(zk.events()).containsExactly(childrenChanged("/"), childrenChanged("/"));
    }

    @Test
    void item138RecursiveWatchReportsAllDescendants() throws IOException {
        for (String watched : new String[] {at("/a"), "/"}) {
            RawSession watcher = open();
            watcher.addWatch(watched, AddWatchMode.PERSISTENT_RECURSIVE).ok();
            other.create(at("/a")).ok();
            other.create(at("/a/b")).ok();
            other.create(at("/a/b/c")).ok();
            other.set(at("/a/b/c"), "1").ok();
            other.set(at("/a"), "1").ok();
            other.delete(at("/a/b/c")).ok();
            other.delete(at("/a/b")).ok();
            other.delete(at("/a")).ok();
            assertThat(watcher.events())
                    .containsExactly(
                            created(at("/a")),
                            created(at("/a/b")),
                            created(at("/a/b/c")),
                            changed(at("/a/b/c")),
                            changed(at("/a")),
                            deleted(at("/a/b/c")),
                            deleted(at("/a/b")),
                            deleted(at("/a")));
        }
    }

    @Test
    void item139RecursiveWatchIgnoresNamesWithTheSamePrefix() throws IOException {
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT_RECURSIVE).ok();
        other.create(at("/ab")).ok();
        other.create(at("/ab/c")).ok();
        other.set(root, "1").ok();
        assertThat(zk.events()).isEmpty();
        other.create(at("/a")).ok();
        assertThat(zk.events()).containsExactly(created(at("/a")));
    }

    @Test
    void item140OverlappingRecursiveWatchesReportOnce() throws IOException {
        other.create(at("/a")).ok();
        other.create(at("/a/b")).ok();
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT_RECURSIVE).ok();
        zk.addWatch(at("/a/b"), AddWatchMode.PERSISTENT_RECURSIVE).ok();
        other.create(at("/a/b/c")).ok();
        other.set(at("/a/b/c"), "1").ok();
        other.set(at("/a/b"), "1").ok();
        other.delete(at("/a/b/c")).ok();
        assertThat(zk.events())
                .containsExactly(
                        created(at("/a/b/c")), changed(at("/a/b/c")), changed(at("/a/b")), deleted(at("/a/b/c")));
    }

    @Test
    void item141OneShotAndRecursiveWatchesReportOnce() throws IOException {
        other.create(at("/a")).ok();
        zk.get(at("/a"), true).ok();
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT_RECURSIVE).ok();
        other.set(at("/a"), "1").ok();
        assertThat(zk.events()).containsExactly(changed(at("/a")));
        zk.checkWatches(at("/a"), WatcherType.Data).is(Code.NOWATCHER);
        other.set(at("/a"), "2").ok();
        assertThat(zk.events()).as("the recursive watch stays").containsExactly(changed(at("/a")));
    }

    @Test
    void item142AddWatchRefusesUnknownModes() throws IOException {
        for (int mode : new int[] {2, -1, Integer.MAX_VALUE}) {
            zk.call(OpCode.addWatch, new AddWatchRequest(at("/a"), mode)).is(Code.MARSHALLINGERROR);
        }
        other.create(at("/a")).ok();
        assertThat(zk.events()).isEmpty();

        RawSession.Reply added = zk.addWatch(at("/missing"), AddWatchMode.PERSISTENT);
        assertThat(added.frame().body().length()).isEqualTo(4);
        assertThat(added.read(new ErrorResponse(17)).getErr()).isZero();
        other.create(at("/missing")).ok();
        assertThat(zk.events()).containsExactly(created(at("/missing")));
    }

    @Test
    void item143OneShotAndPersistentWatchesAreSeparate() throws IOException {
        other.create(at("/a")).ok();
        zk.get(at("/a"), true).ok();
        zk.addWatch(at("/a"), AddWatchMode.PERSISTENT).ok();
        zk.removeWatches(at("/a"), WatcherType.Data).ok();
        other.set(at("/a"), "1").ok();
        other.set(at("/a"), "2").ok();
        assertThat(zk.events()).as("the persistent watch stays").containsExactly(changed(at("/a")), changed(at("/a")));

        zk.get(at("/a"), true).ok();
        zk.removeWatches(at("/a"), WatcherType.Persistent).ok();
        other.set(at("/a"), "3").ok();
        other.set(at("/a"), "4").ok();
        assertThat(zk.events()).as("the one-shot watch stays").containsExactly(changed(at("/a")));
    }

    private static final List<WatcherType> KINDS =
            List.of(WatcherType.Data, WatcherType.Children, WatcherType.Persistent, WatcherType.PersistentRecursive);

    private void watchInEveryWay(RawSession session, String path) throws IOException {
        session.get(path, true).ok();
        session.children(path, true).ok();
        session.addWatch(path, AddWatchMode.PERSISTENT).ok();
        session.addWatch(path, AddWatchMode.PERSISTENT_RECURSIVE).ok();
    }

    private void assertWatches(RawSession session, String path, List<WatcherType> expected) throws IOException {
        List<WatcherType> found = new ArrayList<>();
        for (WatcherType kind : KINDS) {
            if (session.checkWatches(path, kind).code() == Code.OK) {
                found.add(kind);
            }
        }
        assertThat(found).containsExactlyElementsOf(expected);
        session.checkWatches(path, WatcherType.Any).is(expected.isEmpty() ? Code.NOWATCHER : Code.OK);
    }

    @Test
    void item144RemoveWatchesRemovesOnlyTheRequestedType() throws IOException {
        for (WatcherType removed : KINDS) {
            String path = at("/" + removed);
            other.create(path).ok();
            zk.removeWatches(path, removed).is(Code.NOWATCHER);
            watchInEveryWay(zk, path);
            assertWatches(zk, path, KINDS);
            zk.removeWatches(path, removed).ok();
            assertWatches(
                    zk, path, KINDS.stream().filter(kind -> kind != removed).toList());
            zk.removeWatches(path, removed).is(Code.NOWATCHER);
            zk.removeWatches(path, WatcherType.Any).ok();
            assertWatches(zk, path, List.of());
            zk.removeWatches(path, WatcherType.Any).is(Code.NOWATCHER);
            other.set(path, "1").ok();
            other.create(path + "/child").ok();
            assertThat(zk.events()).isEmpty();
        }
        for (int type : new int[] {0, 6, -1}) {
            zk.call(OpCode.removeWatches, new RemoveWatchesRequest(at("/Data"), type))
                    .is(Code.MARSHALLINGERROR);
            zk.call(OpCode.checkWatches, new CheckWatchesRequest(at("/Data"), type))
                    .is(Code.MARSHALLINGERROR);
        }
    }

    @Test
    void item145RemoveWatchesFailsForAnotherType() throws IOException {
        other.create(at("/a")).ok();
        zk.get(at("/a"), true).ok();
        for (WatcherType wrong : KINDS.subList(1, KINDS.size())) {
            zk.removeWatches(at("/a"), wrong).is(Code.NOWATCHER);
        }
        zk.removeWatches(at("/a/b"), WatcherType.Any).is(Code.NOWATCHER);
        other.set(at("/a"), "1").ok();
        assertThat(zk.events()).containsExactly(changed(at("/a")));

        zk.children(at("/a"), true).ok();
        zk.removeWatches(at("/a"), WatcherType.Data).is(Code.NOWATCHER);
        other.create(at("/a/b")).ok();
        assertThat(zk.events()).containsExactly(childrenChanged(at("/a")));
    }

    @Test
    void item146CheckWatchesRemovesNothing() throws IOException {
        other.create(at("/a")).ok();
        zk.get(at("/a"), true).ok();
        for (int i = 0; i < 2; i++) {
            zk.checkWatches(at("/a"), WatcherType.Data).ok();
            zk.checkWatches(at("/a"), WatcherType.Any).ok();
            zk.checkWatches(at("/a"), WatcherType.Children).is(Code.NOWATCHER);
        }
        other.checkWatches(at("/a"), WatcherType.Any).is(Code.NOWATCHER);
        other.set(at("/a"), "1").ok();
        assertThat(zk.events()).containsExactly(changed(at("/a")));
    }

    @Test
    void item147OtherConnectionsKeepTheirWatches() throws IOException {
        RawSession third = open();
        other.create(at("/a")).ok();
        watchInEveryWay(zk, at("/a"));
        watchInEveryWay(third, at("/a"));
        zk.removeWatches(at("/a"), WatcherType.Any).ok();
        other.set(at("/a"), "1").ok();
        other.create(at("/a/b")).ok();
        assertThat(zk.events()).isEmpty();
        assertThat(third.events()).containsExactly(changed(at("/a")), created(at("/a/b")), childrenChanged(at("/a")));
    }
}
