package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testkit.Ports;

/** Tests the messages for common mistakes in the connection options. */
@Tag("full")
final class WrongOptionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ls / --server=PORT --auth-file=digest:u:SECRET",
                "ls / --server=PORT --auth-file=bearer:LONG",
                "member list --admin=PORT --auth-file=bearer:SECRET\ndigest:u:SECRET",
                "lock --locks=PORT --auth-file=digest:u:SECRET job true",
                "ls / --server=PORT --tls-key=key.p12 --tls-password-file=SECRET",
                "ls / --server=PORT --tls-key=BEGIN\nSECRET\nEND",
                "token create a --role=admin --data-dir=DIR --from=SECRET",
                "token issue a --role=admin --admin=PORT --from=SECRET"
            })
    void aSecretInPlaceOfItsFileIsNotPrinted(String command, @TempDir Path folder) {
        String line = command.replace("PORT", "127.0.0.1:" + Ports.free())
                .replace("LONG", "SECRET".repeat(100))
                .replace("DIR", folder.toString());

        CommandRun run = CommandRun.of(List.of(line.split(" ", -1)));

        assertThat(run.text()).containsPattern("--[a-z-]+: ").doesNotContain("SECRET", "Exception");
        assertThat(run.code()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"locks --timeout 5s", "sessions --timeout=5s", "member list --timeout 5s"})
    void aCommandWithoutTimeoutNamesItsOwnWaits(String command) {
        CommandRun run = CommandRun.of(List.of(command.split(" ", -1)));

        assertThat(run.text()).contains("has no --timeout", "--reply-timeout");
        assertThat(run.code()).isEqualTo(2);
    }
}
