package synod.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class PrivateTmpTest {
    private static final String ROOT = "30 1 8:1 / / rw - ext4 /dev/sda1 rw";
    private static final String PRIVATE =
            "31 30 8:1 /tmp/systemd-private-1f-synod.service-Ab/tmp /tmp rw - ext4 /dev/sda1 rw";
    private static final Path TEMPORARY = Path.of("/tmp", "zookeeper");
    private static final Path LASTING = Path.of("/var/lib/synod");

    @Test
    @EnabledOnOs(OS.LINUX)
    void findsOnlyDirectoriesThatSystemdDeletes() {
        DataPaths inTmp = new DataPaths(LASTING, TEMPORARY);
        assertThat(PrivateTmp.of(inTmp, List.of(ROOT, PRIVATE))).isEqualTo(PrivateTmp.problem(TEMPORARY));
        assertThat(PrivateTmp.of(inTmp, List.of(ROOT))).isNull();
        assertThat(PrivateTmp.of(inTmp, List.of(ROOT, PRIVATE, "32 31 8:2 / " + TEMPORARY + " rw - ext4 /dev/sda2 rw")))
                .isNull();
        assertThat(PrivateTmp.of(new DataPaths(LASTING, LASTING), List.of(ROOT, PRIVATE)))
                .isNull();
    }
}
