package synod.service.zookeeper.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import synod.tree.Paths;

/** Tests of groups, pages and new values. */
final class ChangePageTest {
    private final RecordedTree server = new RecordedTree();

    /** Returns the entries of all pages, newest page first. */
    private List<ChangeGroup> pages(boolean isGrouped, int limit, long sinceMillis) {
        List<ChangeGroup> all = new ArrayList<>();
        for (ChangePage.Cursor next = ChangePage.Cursor.NEWEST; next != null; ) {
            ChangePage page = new ChangePage(
                    new ChangePage.Query(Paths.ROOT, true, isGrouped, limit, next, sinceMillis, change -> true),
                    acl -> true);
            page.select(server.view());
            page.lookAt(server.tree);
            all.addAll(page.complete(server.view()));
            next = page.next();
        }
        return all;
    }

    private static String line(ChangeGroup entry) {
        return entry.first().op() + " " + entry.count() + " " + Paths.text(entry.within());
    }

    @Test
    void groupIsWholeAndOnOnePageAlthoughOthersWriteBetween() {
        server.create("/a", "/busy");
        for (int i = 0; i < 20; i++) {
            server.create("/a/n" + i);
        }
        long firstZxid = server.zxid() + 1;
        for (int i = 0; i < 20; i++) {
            server.session = 2;
            server.delete("/a/n" + i);
            server.session = 3;
            server.set("/busy", "v" + i);
        }

        for (int limit : List.of(1, 3, 100)) {
            assertThat(pages(true, limit, 0))
                    .hasSize(24)
                    .filteredOn(entry -> line(entry).startsWith("DELETE"))
                    .singleElement()
                    .matches(entry -> entry.count() == 20 && entry.first().zxid() == firstZxid);
        }
        assertThat(pages(true, 100, server.millis - 2))
                .map(ChangePageTest::line)
                .containsExactly("SET 1 /busy", "SET 1 /busy", "DELETE 20 /a");
    }

    @Test
    void pauseAndAnotherTopLevelZnodeEndAGroup() {
        server.create("/a", "/a/1", "/b", "/b/1");
        server.millis += ChangeGroup.PAUSE_MILLIS;
        server.create("/b/2");

        assertThat(pages(true, 100, 0))
                .map(ChangePageTest::line)
                .containsExactly("CREATE 1 /b/2", "CREATE 2 /b", "CREATE 2 /a");
    }

    @Test
    void newValueIsTheOldOneOfTheNextChange() {
        server.create("/a");
        server.set("/a", "one");
        server.set("/a", "three");
        server.delete("/a");
        server.create("/a");
        server.set("/a", "two");

        for (int limit : List.of(1, 100)) {
            assertThat(pages(false, limit, 0))
                    .map(entry -> entry.after() == null
                            ? "gone"
                            : Paths.text(Objects.requireNonNull(entry.after().data())))
                    .containsExactly("two", "saved", "gone", "three", "one", "saved");
        }
    }
}
