package synod.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReleaseTest {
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
