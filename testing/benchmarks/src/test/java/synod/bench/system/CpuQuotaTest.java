package synod.bench.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CpuQuotaTest {
    @TempDir
    Path mount;

    private void write(String group, String file, String text) throws IOException {
        Files.writeString(Files.createDirectories(mount.resolve(group)).resolve(file), text);
    }

    private List<Path> newGroups(String parent) throws IOException {
        try (Stream<Path> files = Files.list(mount.resolve(parent))) {
            return files.filter(each -> each.toFile().getName().startsWith("synod-bench-"))
                    .toList();
        }
    }

    @Test
    void eachServerGetsItsOwnGroupInVersion1() throws IOException {
        write("cpu/job", "cpu.cfs_quota_us", "-1\n");
        CpuQuota quota = CpuQuota.find(mount, List.of("0::/", "3:cpuset:/other", "2:cpu,cpuacct:/job"));
        quota.onLaunch(0, new ProcessBuilder("true"));
        quota.onLaunch(1, new ProcessBuilder("true"));
        assertThat(newGroups("cpu/job")).hasSize(2).allSatisfy(group -> {
            assertThat(group.resolve("cpu.cfs_quota_us")).hasContent("50000");
            assertThat(group.resolve("cpu.cfs_period_us")).hasContent("100000");
        });
    }

    @Test
    void processJoinsAGroupBelowTheNearestControllerInVersion2() throws Exception {
        write("", "cgroup.subtree_control", "cpu\n");
        write("user", "cgroup.subtree_control", "memory cpu\n");
        write("user/shell", "cgroup.subtree_control", "\n");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exit 7");
        CpuQuota.find(mount, List.of("0::/user/shell")).onLaunch(0, builder);
        Process process = builder.start();
        assertThat(process.waitFor()).isEqualTo(7);
        Path group = newGroups("user").get(0);
        assertThat(group.resolve("cpu.max")).hasContent("50000 100000");
        assertThat(group.resolve("cgroup.procs")).hasContent(String.valueOf(process.pid()));
    }

    @Test
    void processThatCannotJoinDoesNotRun() throws Exception {
        write("", "cgroup.subtree_control", "cpu\n");
        ProcessBuilder builder = new ProcessBuilder("true");
        CpuQuota.find(mount, List.of("0::/")).onLaunch(0, builder);
        Files.createDirectory(newGroups("").get(0).resolve("cgroup.procs"));
        assertThat(builder.start().waitFor()).isNotZero();
    }

    @Test
    void refusesAMachineWithoutTheController() throws IOException {
        write("", "cgroup.subtree_control", "cpuset memory\n");
        assertThatThrownBy(() -> CpuQuota.find(mount, List.of("1:cpu:/", "0::/")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no cpu controller");
    }
}
