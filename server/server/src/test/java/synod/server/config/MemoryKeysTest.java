package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;

/** The heap and the limits of a server whose machine or container has little memory. */
final class MemoryKeysTest {
    private static final long MIB = 1 << 20;
    private static final int FRAME = 1 << 20;

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path root;

    private MemoryBudget fitted(long heapMiB, long totalMiB, int frameBytes) {
        return MemoryKeys.fitted(
                new MemoryBudget(heapMiB * MIB, heapMiB * MIB), totalMiB * MIB, frameBytes, warnings::add);
    }

    private static long heapAndBuffers(MemoryBudget budget) {
        long bytes = budget.heapBytes();
        for (MemoryShare share : MemoryShare.values()) {
            bytes += share.pool() == MemoryShare.Pool.DIRECT ? budget.bytes(share) : 0;
        }
        return bytes;
    }

    @Test
    void theLimitsFollowTheMemoryThatExists() {
        assertThat(heapAndBuffers(fitted(1_024, 512, FRAME))).isLessThan(384 * MIB);
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("heap of 1024 MiB does not fit into the 512 MiB", "follow a heap of 307 MiB", "-Xmx307m");
    }

    @ParameterizedTest
    @CsvSource({"64, '', 6710", "640, '', 65536", "64, synod.keptChanges=65536, 65536"})
    void theRecentChangesFitIntoTheirShareUnlessAKeySetsThem(int mebibytes, String line, int changes) {
        String file = "dataDir=/d\nclientPort=2181\nsynod.memory.budgetMiB=" + mebibytes + "\n" + line;

        ServerConfiguration read = new ZooConfig(List.of()).parse(file, "zoo.cfg", new TreeMap<>(), folder -> null);

        assertThat(read.sessions().keptChanges()).isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource({"64, false", "1000000, true"})
    void aBudgetAboveTheHeapGetsAWarning(int mebibytes, boolean warns) {
        String file = "dataDir=/d\nclientPort=2181\nsynod.memory.budgetMiB=" + mebibytes;

        ServerConfiguration read = new ZooConfig(List.of()).parse(file, "zoo.cfg", new TreeMap<>(), folder -> null);

        assertThat(read.warnings().stream().anyMatch(warning -> warning.contains("is above the heap")))
                .isEqualTo(warns);
    }

    @Test
    void aHeapThatFitsKeepsItsLimits() {
        assertThat(fitted(1_024, 4_096, FRAME)).isEqualTo(MemoryBudget.DEFAULT);
        assertThat(warnings).isEmpty();
    }

    @Test
    void longRequestsStillPassTheCheckAtTheStart() {
        assertThat(fitted(1_024, 1_024, 50_000_000).maxFrameBytes()).isGreaterThanOrEqualTo(50_000_000);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 512, 256",
        "0::/, memory.max, 200, 66",
        "0::/, memory.max, 8192, 5376",
        "0::/, memory.max, 65536, 31744",
        "0::/, memory.max, 0, 1024",
        "4:memory:/docker/1, memory/memory.limit_in_bytes, 1024, 597",
        "4:memory:/, memory/memory.limit_in_bytes, 8796093022207, 1024",
        "0::/system.slice/synod.service, system.slice/synod.service/memory.max, 512, 256",
        "0::/system.slice/synod.service, system.slice/synod.service/memory.max, 8192, 1024",
        "'4:cpu,memory:/jobs/1', memory/jobs/1/memory.limit_in_bytes, 512, 256"
    })
    void theDefaultHeapFollowsTheControlGroup(String group, String file, long limitMiB, long heapMiB) throws Exception {
        write("proc/self/cgroup", "5:devices:/other\n" + group);
        write("proc/meminfo", "MemTotal:       134217728 kB");
        write("sys/fs/cgroup/" + file, limitMiB == 0 ? "max" : Long.toString(limitMiB * MIB));
        assertThat(defaultHeapMiB()).isEqualTo(heapMiB);
        if (limitMiB > 0) {
            assertThat(heapAndBuffers(fitted(heapMiB, limitMiB, FRAME))).isLessThan((limitMiB - 100) * MIB);
            assertThat(warnings).isEmpty();
        }
    }

    @Test
    void theDefaultHeapIsOneGibibyteWithoutControlGroups() throws Exception {
        assertThat(defaultHeapMiB()).isEqualTo(1_024);
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }

    /** Runs the function of the start script on the files of this test. */
    private long defaultHeapMiB() throws IOException, InterruptedException {
        String script = Files.readString(Path.of("../../bin/synod"));
        int start = script.indexOf("\nheap_for_limit() {");
        String function = script.substring(start, script.indexOf("\n}\n", start) + 3);
        Process shell = new ProcessBuilder(
                        "sh", "-euc", function + "heap_for_limit \"$0\"; echo $heap", root.toString())
                .redirectErrorStream(true)
                .start();
        String out = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(out).isZero();
        return Long.parseLong(out.strip());
    }

    @Test
    void anOptionThatThisJavaLacksHasNoValue() {
        assertThat(MemoryKeys.javaOption("OptionOfAnotherJava")).isNull();
    }
}
