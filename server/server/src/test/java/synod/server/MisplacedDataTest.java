package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.feature.DataChecks;
import synod.server.data.DataFolderException;

/** Any part of Synod's data in either directory shows that a server is no new installation. */
@Timeout(300)
final class MisplacedDataTest {
    @TempDir
    Path folder;

    @Test
    void noMixOfTheDirectoriesServesAnEmptyTree() throws IOException {
        Machine machine = new Machine(folder, 1, true);
        List<String> written;
        try (machine) {
            written = machine.start().write("/a", 3, 1);
        }
        try (machine) {
            List<String> before = machine.files();
            List<String> places = List.of("data", "log", "new", "data/synod", "log/synod");

            for (String data : places) {
                for (String log : places) {
                    if (!List.of("data log", "new new").contains(data + " " + log)) {
                        use(machine, data, log);
                        assertThatThrownBy(machine::start, "dataDir=%s dataLogDir=%s", data, log)
                                .isInstanceOf(DataFolderException.class);
                        assertThat(machine.files()).isEqualTo(before);
                    }
                }
            }

            use(machine, "log", "data");
            assertThat(DataChecks.firstProblem(machine.configuration(), Features.ALL.all()))
                    .asString()
                    .contains("exchanged", "dataDir " + folder.resolve("data") + " and dataLogDir");
            use(machine, "data", "log");
            assertThat(machine.start().find(written)).isEqualTo(written);
        }
    }

    private void use(Machine machine, String data, String log) {
        machine.keys.put("dataDir", folder.resolve(data));
        machine.keys.put("dataLogDir", folder.resolve(log));
    }
}
