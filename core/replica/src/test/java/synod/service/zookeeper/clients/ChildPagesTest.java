package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

final class ChildPagesTest {
    private static final int STAT_BYTES = 68;

    private final Tree tree = new Tree();

    private record Page(List<String> names, boolean hasMore) {}

    private void execute(Request request) {
        tree.execute(request, new Caller(1, List.of()), tree.lastZxid() + 1, 0, new Changes());
    }

    private void create(String path) {
        execute(new Request.Create(Paths.of(path), null, Acl.OPEN, CreateMode.PERSISTENT, false));
    }

    private Set<String> createChildren(String parent, String prefix, int count) {
        create(parent);
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            names.add(prefix + i);
            create(parent + "/" + prefix + i);
        }
        return names;
    }

    private Page page(String path, String after, int limit) throws MalformedBytesException {
        Znode parent = new Znode();
        assertThat(tree.find(Paths.of(path), parent)).isTrue();
        ByteWriter out = new ByteWriter(64);
        Bytes cursor = Paths.of(after);
        new ChildPages(Long.MAX_VALUE)
                .write(out, new ClientRequest.ListPage(Paths.of(path), false, cursor, limit, false), parent, List.of());
        ByteReader in = new ByteReader(out.toBytes());
        List<String> names = in.readList(ByteReader::readText);
        in.readBytes(STAT_BYTES);
        Page page = new Page(names, in.readInt() == 1);
        in.end();
        return page;
    }

    @Test
    void lastingChildrenAppearOnceWhileOthersComeAndGo() throws MalformedBytesException {
        Set<String> lasting = createChildren("/a", "n", 2_000);
        List<String> listed = new ArrayList<>();
        Page page = new Page(List.of(""), true);
        for (int round = 0; page.hasMore; round++) {
            String after = page.names.get(page.names.size() - 1);
            if (round % 2 == 1) {
                // The cursor names a child that is gone.
                execute(new Request.Delete(Paths.of("/a/" + after), -1));
            }
            for (int i = 0; i < 10; i++) {
                create("/a/new" + round + "-" + i);
            }
            page = page("/a", after, 37);
            listed.addAll(page.names);
        }
        assertThat(listed).doesNotHaveDuplicates();
        assertThat(listed.stream()
                        .filter(name -> !name.startsWith("new"))
                        .sorted()
                        .toList())
                .isEqualTo(List.copyOf(lasting));
        // A client that fails over to a server without pages computes this order itself.
        assertThat(listed)
                .isSortedAccordingTo((one, other) -> Paths.compare(Paths.of("/" + one), Paths.of("/" + other)));
    }

    @Test
    void pageCostsTheSameInADirectoryOfTenTimesTheSize() throws MalformedBytesException {
        createChildren("/a", "n", 500);
        createChildren("/b", "n", 5_000);
        List<Long> steps = new ArrayList<>();
        for (String path : List.of("/a", "/b")) {
            String after = page(path, "", 400).names.get(399);
            long before = tree.work().steps();
            assertThat(page(path, after, 50).names).hasSize(50);
            steps.add(tree.work().steps() - before);
        }
        assertThat(steps.get(1)).isEqualTo(steps.get(0)).isBetween(50L, 100L);
    }

    @Test
    void pageEndsAtItsLengthButHasAtLeastOneChild() throws MalformedBytesException {
        createChildren("/a", "x".repeat(100_000), 3);
        createChildren("/b", "x".repeat(300_000), 2);
        create("/leaf");
        assertThat(page("/a", "", 100).names.size()).isEqualTo(2);
        Page first = page("/b", "", 100);
        assertThat(first.names.size()).isOne();
        assertThat(first.hasMore).isTrue();
        assertThat(page("/b", first.names.get(0), 100).hasMore).isFalse();
        assertThat(page("/leaf", "gone", 100)).isEqualTo(new Page(List.of(), false));
    }
}
