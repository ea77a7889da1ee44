package synod.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReleaseTest {
    @ParameterizedTest
    @CsvSource({"2026-01-02T15:04:05Z, 2026-01-02 15:04 UTC", "${unfiltered}, 1970-01-01 00:00 UTC"})
    void dateHasZooKeepersForm(String built, String shown) {
        Properties file = new Properties();
        file.setProperty("built", built);
        assertThat(Release.of(file).builtOn()).isEqualTo(shown);
    }

    @ParameterizedTest
    @CsvSource({"3cfc6202, 1.0-3cfc6202", "${git.commit.id.abbrev}, 1.0"})
    void buildHasTheCommitIfItIsKnown(String commit, String build) {
        Properties file = new Properties();
        file.setProperty("version", "1.0");
        file.setProperty("commit", commit);
        assertThat(Release.of(file).build()).isEqualTo(build);
        assertThat(Release.of(file).forClients()).isEqualTo(Release.PROTOCOL + "-synod-" + build);
    }
}
