package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;

/** Commands without a locale, as under cron, and with variables that another program has filled. Nothing listens at their server. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class VariablesIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SYNOD_AUTH_FILE=caf\\303\\251 | ls / --server      | 2 | SYNOD_AUTH_FILE is not text in the encoding of the locale
            SYNOD_TLS_TRUST=\\303\\251.pem | member list --admin | 2 | SYNOD_TLS_TRUST is not text in the encoding of the locale
            XDG_STATE_HOME=jos\\303\\251  | member list --admin | 3 | no answer from the admin port
            SYNOD_AUTH_FILE=auth\\r\\n    | member list --admin | 3 | no answer from the admin port
            """)
    void messageNamesTheCause(String variable, String words, int code, String message, @TempDir Path folder)
            throws Exception {
        Files.writeString(folder.resolve("auth"), "digest:a:b\n");
        // The dot keeps the shell from removing a line break.
        String script = "v=$(printf \"$0.\") && exec env LC_ALL=C \"${v%.}\" \"$@\"";
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, variable));
        command.addAll(JavaCommand.ofSynod());
        command.addAll(List.of((words + " 127.0.0.1:" + Ports.free()).split(" ", -1)));

        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains(message)
                .doesNotContain("\tat ");
        assertThat(process.waitFor()).isEqualTo(code);
    }
}
