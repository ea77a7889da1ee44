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
    void searchReadsOnlyTheEphemeralsOfTheSubtreeAndListsEachLockOnce() throws Exception {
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
                    client.call(Call.create(
                            path + CONTENDER, null, AccessRule.OPEN, new CreateOptions(true, true, false, 0)));
                }
            }
            Http console = Http.at(site.adminPort(1)).as(Site.SUPER.replaceFirst(":", " "));
            List<String> listed = new ArrayList<>();
            for (String after = ""; !after.equals("&after=null"); ) {
                String page = console.send("GET", "/api/v1/tree/a?op=recipes&limit=2" + after)
                        .body();
                assertThat(fields(page, "searched")).containsExactly("10");
                assertThat(fields(page, "numContenders")).containsOnly("2");
                listed.addAll(fields(page, "path"));
                after = "&after=" + fields(page, "next").get(0);
            }
            assertThat(listed).isEqualTo(locks);
        }
    }
}
