package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.server.Features;

/** Tests the settings that {@code conf/ensemble_sample.cfg} shows as defaults. */
final class SampleConfigurationTest {
    private static ServerConfiguration parse(String text) {
        return Features.ALL.parser().parse(text, "sample", new TreeMap<>(), folder -> "1");
    }

    @Test
    void uncommentingADefaultChangesNothing() throws IOException {
        String sample = Files.readString(Path.of("../../conf/ensemble_sample.cfg"));
        List<String> defaults =
                sample.lines().filter(line -> line.matches("#\\S+=.*")).toList();

        assertThat(defaults).isNotEmpty().allSatisfy(line -> {
            ServerConfiguration edited = parse(sample.replace(line, line.substring(1)));
            // The field "values" also records which settings the file has.
            assertThat(edited)
                    .usingRecursiveComparison()
                    .ignoringFields("values")
                    .isEqualTo(parse(sample));
            assertThat(edited.effective()).isEqualTo(parse(sample).effective());
            assertThat(edited.warnings()).isEmpty();
        });
    }
}
