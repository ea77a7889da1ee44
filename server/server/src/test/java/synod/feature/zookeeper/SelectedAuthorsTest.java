package synod.feature.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.server.api.JsonObject;
import synod.service.zookeeper.history.ZnodeChange;
import synod.tree.Identity;

/** Tests which authors a whole name selects, and how many of them an answer lists. */
final class SelectedAuthorsTest {
    private static ZnodeChange.Author author(String identity) {
        String[] parts = identity.split(":", 2);
        return new ZnodeChange.Author(ZnodeChange.Cause.REQUEST, 0x51, List.of(Identity.of(parts[0], parts[1])));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.7, ip:127.0.0.7, ip:127.0.0.70",
        "10.0.0.7, ip:10.0.0.7, ip:110.0.0.7",
        "ip:0:0:0:0:0:0:0:1, ip:0:0:0:0:0:0:0:1, ip:0:0:0:0:0:0:0:1f",
        "sasl:app, sasl:app, sasl:app/host",
        "x509:CN=shop, x509:CN=shop, x509:CN=shop2"
    })
    void nameOfOneAuthorIsAPartOfAnother(String name, String meant, String other) {
        assertThat(new AuthorFilter("", name)).accepts(author(meant)).rejects(author(other));
        assertThat(new AuthorFilter(name, null)).accepts(author(meant), author(other));
    }

    @Test
    void authorsBeyondTheListAreReported() {
        SelectedAuthors authors = new SelectedAuthors();
        for (int i = 0; i < SelectedAuthors.MAX_LISTED; i++) {
            authors.accept(author("sasl:app" + i));
        }
        authors.accept(author("sasl:app"));
        JsonObject answer = new JsonObject();
        authors.addTo(answer);

        assertThat((List<?>) answer.get().get("authors")).hasSize(SelectedAuthors.MAX_LISTED);
        assertThat(answer.get()).containsEntry("hasMoreAuthors", true);
    }
}
