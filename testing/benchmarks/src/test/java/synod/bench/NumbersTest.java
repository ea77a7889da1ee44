package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bench.load.LoadPlan;
import synod.bench.load.LoadResult;
import synod.bench.load.LoadScenario;
import synod.bench.load.Spread;
import synod.bench.system.BlockDevice;
import synod.bench.system.ProcessUsage;
import synod.testkit.FourLetters;

/** Tests the small classes that parse, store and summarize numbers. */
class NumbersTest {
    @Test
    void computesMedianOfOddAndEvenCounts() {
        assertThat(Spread.of(3, 1, 2)).isEqualTo(new Spread(2, 1, 3));
        assertThat(Spread.of(4, 1, 2, 3)).isEqualTo(new Spread(2.5, 1, 4));
        assertThatThrownBy(Spread::of).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void parsesLineOfResult() {
        LoadResult result = new LoadResult(200_000, 250_000, 2.5, 10, 20.5, 30, 40, 1.25, 0.5, 4_000_000);
        assertThat(LoadResult.isResult(result.line())).isTrue();
        assertThat(LoadResult.parse(result.line())).isEqualTo(result);
        assertThatThrownBy(() -> LoadResult.parse("result 1 2")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void dividesResultByOperations() {
        LoadResult result = new LoadResult(200_000, 250_000, 2.5, 10, 20.5, 30, 40, 1.25, 0.5, 4_000_000);
        assertThat(result.operationsPerSecond()).isEqualTo(80_000);
        assertThat(result.serverCpuPer100k()).isEqualTo(0.625);
        assertThat(result.generatorCpuPer100k()).isEqualTo(0.25);
        assertThat(result.writtenBytesPerOperation()).isEqualTo(20);
    }

    @Test
    void parsesLineOfPlan() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        LoadPlan plan = new LoadPlan(
                List.of(new InetSocketAddress(loopback, 2181), new InetSocketAddress(loopback, 2182)),
                LoadScenario.FAR,
                "r7",
                5,
                10_000,
                8,
                0,
                1,
                List.of(12L, 13L),
                "/sys/dev/block/254:0/stat");
        assertThat(LoadPlan.parse(plan.line())).isEqualTo(plan);
    }

    @Test
    void reportsUnknownWordOfPlan() {
        assertThatThrownBy(() -> LoadPlan.parse("key=5"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("key=5")
                .hasMessageContaining("keys");
        assertThatThrownBy(() -> LoadPlan.parse("scenario=read"))
                .hasMessageContaining("set, get, mix, crowd, set-64, set-8, set-large, one, far, peek");
    }

    @Test
    void readsProcessorTimeAfterAnyCommandName() {
        String stat = "4711 (a) b (c) S 1 2 3 4 5 6 7 8 9 10 150 25 14 15 16";
        assertThat(ProcessUsage.cpuSeconds(stat)).isCloseTo(1.75, within(1e-9));
        assertThat(ProcessUsage.value("rchar: 5\nwrite_bytes: 4096\n", "write_bytes:"))
                .isEqualTo(4096);
    }

    @Test
    void readsWrittenBytesOfDevice() {
        assertThat(BlockDevice.writtenBytes("  55 0 4400 12 30 4 80 9 0 21 21 0 0 0 0 4 2\n"))
                .isEqualTo(80 * 512);
    }

    @Test
    void readsAnswersToFourLetterCommands() {
        assertThat(FourLetters.mode("Zookeeper version: x\nMode: leader\nNode count: 5\n"))
                .contains("leader");
        assertThat(FourLetters.mode("This ZooKeeper instance is not currently serving requests\n"))
                .isEmpty();
        assertThat(FourLetters.metric("zk_a\t1\nzk_cnt_fsynctime\t42\n", "zk_cnt_fsynctime"))
                .hasValue(42);
        assertThat(FourLetters.metric("zk_a\t1\n", "zk_b")).isEmpty();
    }
}
