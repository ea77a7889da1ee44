package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.testkit.Ports;

/** Runs commands against a port that accepts connections and never answers. */
@Tag("full")
@Timeout(120)
final class ReplyTimeoutTest {
    private static Stream<CommandLine> all(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(ReplyTimeoutTest::all));
    }

    @Test
    void everyCommandThatConnectsHasTheOption() {
        assertThat(all(Main.line(Verbs.ALL)).map(CommandLine::getCommandSpec))
                .filteredOn(command -> command.findOption("--server") != null || command.findOption("--admin") != null)
                .hasSizeGreaterThan(50)
                .allMatch(command -> command.findOption("--reply-timeout") != null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recover quorum --server PORT",
                "recover quorum --admin PORT",
                "recover quorum --admin PORT --tls",
                "member list --server PORT --tls",
                "sessions --admin PORT",
                "doctor --ensemble PORT",
                "doctor --server PORT",
                "history / --server PORT"
            })
    void timeoutIsReportedAsOne(String line) throws IOException {
        try (ServerSocket silent = Ports.listen()) {
            String words = line.replace("PORT", "127.0.0.1:" + silent.getLocalPort()) + " --reply-timeout 70ms";

            CommandRun run = CommandRun.of(List.of(words.split(" ", -1)));

            assertThat(run.text().replaceAll("\\s+", " "))
                    .contains("timed out", "70 ms", "--reply-timeout")
                    .doesNotContain("serverPort", "name its client port");
            assertThat(run.code()).isEqualTo(line.startsWith("doctor") ? 2 : 3);
        }
    }
}
