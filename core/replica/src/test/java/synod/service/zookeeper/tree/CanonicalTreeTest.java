package synod.service.zookeeper.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.MalformedBytesException;
import synod.tree.Acl;
import synod.tree.Paths;

/** Tests that trees with the same znodes have the same copy. */
class CanonicalTreeTest {
    private static StoredZnode znode(String path, List<Acl> acl, long owner) {
        return new StoredZnode(Paths.of(path), Paths.of(path), acl, 1, 2, 3, 4, 5, 6, 7, owner, 8);
    }

    /** Returns a tree in which each of these znodes has an access list of its own, and 600 children of each lifetime. */
    private static Tree tree(String... paths) throws MalformedBytesException {
        TreeImport tree = new TreeImport();
        for (String reserved : List.of("", "/zookeeper", "/zookeeper/quota", "/zookeeper/config")) {
            tree.add(znode(reserved, Acl.OPEN, 0));
        }
        for (String path : paths) {
            List<Acl> own = List.of(new Acl(Acl.WRITE, Paths.of("digest"), Paths.of(path)));
            tree.add(znode(path, own, 0));
            for (int i = 0; i < 600; i++) {
                tree.add(znode(path + "/" + i, own, 9));
                tree.add(znode(path + "/stays" + i, i % 2 == 0 ? own : Acl.OPEN, 0));
            }
        }
        return tree.finish(8);
    }

    @Test
    void orderOfCreationDoesNotMatter() throws MalformedBytesException {
        Tree one = tree("/a", "/b");
        Tree other = tree("/b", "/a");
        other.showMembership(Paths.of("other members"), 8, 1, new Changes());
        assertThat(one.contentDigest()).isNotEqualTo(other.contentDigest());

        assertThat(CanonicalTree.of(one, 9).digest())
                .isEqualTo(CanonicalTree.of(other, 9).digest())
                .isNotEqualTo(CanonicalTree.of(tree("/a", "/c"), 9).digest());
    }

    @Test
    void znodesKeepTheirAccessListsAndOwners() throws MalformedBytesException {
        for (Tree source : List.of(tree("/a", "/b"), tree("/b", "/a"))) {
            Tree copy = CanonicalTree.of(source, 9);
            Znode found = new Znode();

            assertThat(copy.find(Paths.of("/b/599"), found)).isTrue();
            assertThat(found.acl()).extracting(Acl::id).containsExactly(Paths.of("/b"));
            assertThat(found.version()).isEqualTo(5);
            assertThat(copy.ephemeralCount()).isEqualTo(1_200);
            assertThat(copy.nodeCount()).isEqualTo(source.nodeCount());
            assertThat(copy.memoryBytes()).isEqualTo(source.memoryBytes());
            assertThat(copy.digest()).isEqualTo(copy.contentDigest());
        }
    }
}
