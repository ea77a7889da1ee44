package synod.cli.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.testkit.Http;

@Tag("full")
final class RecipePagesTest {
    private static final String CONTENDER = "/_c_0f8fad5b-d9cb-469f-a165-70867728950e-lock-";

    @TempDir
    Path folder;

    private static List<String> fields(String json, String name) {
        return Pattern.compile("\"" + name + "\"\\s*:\\s*\"?([^\",}\\s]+)")
                .matcher(json)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void pagesTogetherReadEachEphemeralOfTheSubtreeOnce() throws Exception {
        try (Site site = new Site(folder, 1, false, id -> "");
                Client one = site.connect(1);
                Client other = site.connect(1)) {
            List<String> locks = List.of("/a/l1", "/a/l2", "/a/l2/inner", "/a/l3", "/a/l4");
            List<String> parents = new ArrayList<>(List.of("/a", "/a/idle", "/a-b", "/a0"));
            parents.addAll(locks);
            for (String path : parents) {
                one.call(Call.create(path, null, AccessRule.OPEN, CreateOptions.PERSISTENT));
            }
            for (String path : parents.subList(2, parents.size())) {
                for (Client client : List.of(one, other)) {
                    contend(client, path);
                }
            }
            Http console = Http.at(site.adminPort(1)).as(Site.SUPER.replaceFirst(":", " "));
            List<String> pages = pages(console, "&order=session");
            assertThat(fields(pages.toString(), "path")).isEqualTo(locks);
            assertThat(fields(pages.toString(), "numContenders")).containsOnly("2");
            assertThat(fields(pages.toString(), "searched")).containsExactly("2", "2", "6");

            // Without the argument, the cursor is a znode of a walk over the subtree.
            pages = pages(console, "");
            assertThat(fields(pages.toString(), "path")).hasSameElementsAs(locks);
            assertThat(fields(pages.toString(), "searched").stream()
                            .mapToInt(Integer::parseInt)
                            .sum())
                    .isEqualTo(17);
        }
    }

    @Test
    void lockWhoseContendersChangeBetweenPagesIsListed() throws Exception {
        try (Site site = new Site(folder, 1, false, id -> "");
                Client one = site.connect(1);
                Client other = site.connect(1)) {
            for (String path : List.of("/a", "/a/l1", "/a/l2", "/a/l3", "/a/l4")) {
                one.call(Call.create(path, null, AccessRule.OPEN, CreateOptions.PERSISTENT));
            }
            contend(one, "/a/l2");
            contend(one, "/a/l3");
            contend(one, "/a/l4");
            contend(other, "/a/l1");
            Http console = Http.at(site.adminPort(1)).as(Site.SUPER.replaceFirst(":", " "));
            String first = page(console, "&order=session");
            // This contender is before the cursor, but no page has seen it.
            contend(one, "/a/l1");
            String second = page(
                    console, "&order=session&after=" + fields(first, "next").get(0));
            assertThat(fields(first + second, "path")).containsExactly("/a/l2", "/a/l3", "/a/l4", "/a/l1");
            assertThat(page(console, "&order=session&after=/a/l1")).contains("after must be the field next");
        }
    }

    private static void contend(Client client, String lock) throws InterruptedException {
        client.call(Call.create(lock + CONTENDER, null, AccessRule.OPEN, CreateOptions.EPHEMERAL_SEQUENTIAL));
    }

    private static String page(Http console, String arguments) throws Exception {
        return console.send("GET", "/api/v1/tree/a?op=recipes&limit=2" + arguments)
                .body();
    }

    private static List<String> pages(Http console, String order) throws Exception {
        List<String> pages = new ArrayList<>();
        for (String after = ""; !after.equals("&after=null"); ) {
            String page = page(console, order + after);
            pages.add(page);
            after = "&after=" + fields(page, "next").get(0);
        }
        return pages;
    }
}
