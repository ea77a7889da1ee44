package synod.feature.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.server.api.JsonObject;
import synod.service.zookeeper.history.ZnodeChange;
import synod.tree.Identity;

/** Tests which authors a whole name selects, and when a search text is ambiguous. */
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
        for (List<String> order : List.of(List.of(meant, other), List.of(other, meant))) {
            SelectedAuthors authors = new SelectedAuthors(name);
            authors.accept(author(order.get(0)));
            authors.accept(author(order.get(1)));
            assertThat(authors.ambiguity()).contains(other.replaceFirst("^ip:", ""));
        }

        SelectedAuthors onlyMeant = new SelectedAuthors(name);
        onlyMeant.accept(author(meant));
        assertThat(onlyMeant.lookAt(author(other))).isFalse();
        assertThat(onlyMeant.ambiguity()).isNull();

        SelectedAuthors onlyOther = new SelectedAuthors(name);
        onlyOther.accept(author(other));
        // An address is known to be whole even if it has never written.
        assertThat(onlyOther.ambiguity() != null).isEqualTo(meant.startsWith("ip:"));
        onlyOther.lookAt(author(meant));
        assertThat(onlyOther.ambiguity()).contains(other.replaceFirst("^ip:", ""));
    }

    @Test
    void authorsBeyondTheListStillCount() {
        SelectedAuthors authors = new SelectedAuthors("app");
        for (int i = 0; i < SelectedAuthors.MAX_LISTED; i++) {
            authors.accept(author("sasl:app" + i));
        }
        authors.accept(author("sasl:app"));
        JsonObject answer = new JsonObject();
        authors.addTo(answer);

        assertThat((List<?>) answer.get().get("authors")).hasSize(SelectedAuthors.MAX_LISTED);
        assertThat(answer.get()).containsEntry("hasMoreAuthors", true);
        assertThat(authors.ambiguity()).contains("--author sasl:app");
    }
}
