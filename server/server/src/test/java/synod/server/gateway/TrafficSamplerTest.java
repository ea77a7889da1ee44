package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.console.TopTable;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.server.api.JsonObject;
import synod.tree.Paths;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestEncoder;

/** Tests of the samples behind {@code top}, with a virtual clock. */
final class TrafficSamplerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Bytes ADDRESS = Paths.of("10.0.0.1");
    private static final Bytes READ = read("/app/a/b");

    private static Bytes read(String path) {
        ByteWriter out = new ByteWriter(64);
        RequestEncoder.writeGetData(out, 7, Paths.of(path), false);
        return out.toBytes().slice(Integer.BYTES, out.length() - Integer.BYTES);
    }

    /** Sends requests of 10,000 sessions at a fixed rate. Session 0 has a share of them in addition. */
    private static void load(TrafficSampler sampler, long from, int seconds, int rate, double share) {
        SplittableRandom random = new SplittableRandom(from);
        for (long i = 0; i < (long) seconds * rate; i++) {
            sampler.onRequest(
                    ADDRESS,
                    null,
                    random.nextDouble() < share ? 0 : 1 + random.nextInt(9_999),
                    READ,
                    from + i * SECOND / rate);
        }
    }

    private static List<JsonObject> rows(TrafficSampler sampler, int window, String by, long now) {
        return new TopTable(sampler.copy(window, true), by, "ops", 2, now).first(10);
    }

    private static double number(JsonObject row, String name) {
        return Double.parseDouble(String.valueOf(row.get().get(name)));
    }

    @Test
    void shareIsThatOfTheFigureThatOrdersTheRows() {
        TrafficSampler sampler = new TrafficSampler(1);
        Bytes longRead = Bytes.wrap(Arrays.copyOf(READ.toArray(), 99 * READ.length()));
        for (int i = 0; i < 100; i++) {
            sampler.onRequest(ADDRESS, null, i == 0 ? 7 : 8, i == 0 ? longRead : READ, SECOND + i * SECOND / 100);
        }
        List<JsonObject> rows = new TopTable(sampler.copy(10, true), "sessions", "bytes", 2, 3 * SECOND).first(2);
        assertThat(rows)
                .hasSize(2)
                .allSatisfy(row -> assertThat(number(row, "share")).isBetween(0.4, 0.6));
    }

    /** Item 123. The estimate is random, so the test also checks the error bound that the server states. */
    @Test
    @Tag("full")
    void sessionWithHalfOfTheLoadIsFirstWithItsShare() {
        int withinTwoPoints = 0;
        int withinBound = 0;
        for (int seed = 0; seed < 100; seed++) {
            TrafficSampler sampler = new TrafficSampler(seed);
            load(sampler, seed, 3, 10_000, 0);
            load(sampler, 3 * SECOND + seed, 10, 20_000, 0.5);
            JsonObject first = rows(sampler, 10, "sessions", 13 * SECOND).get(0);
            assertThat(first.get()).containsEntry("name", "0x0");
            assertThat(number(first, "ops")).isBetween(9_000.0, 11_000.0);
            assertThat(number(first, "shareError")).isLessThan(0.015);
            withinTwoPoints += Math.abs(number(first, "share") - 0.5) <= 0.02 ? 1 : 0;
            withinBound += Math.abs(number(first, "share") - 0.5) <= number(first, "shareError") ? 1 : 0;
        }
        assertThat(withinTwoPoints).isGreaterThanOrEqualTo(98);
        assertThat(withinBound).isGreaterThanOrEqualTo(90);
    }

    @Test
    void lowLoadIsCountedExactlyWithTheBytesOfReplies() {
        TrafficSampler sampler = new TrafficSampler(0);
        for (int i = 0; i < 1_000; i++) {
            sampler.onRequest(ADDRESS, null, 1, READ, i * SECOND / 100);
            sampler.onReply(1, 7, 1_000);
            sampler.onReply(1, 8, 1_000);
        }
        assertThat(rows(sampler, 10, "paths", 10 * SECOND).get(0).get())
                .containsEntry("name", "/app/a")
                .containsEntry("ops", 100.0)
                .containsEntry("bytes", 100.0 * (1_000 + READ.length()))
                .containsEntry("shareError", 0.0);
        assertThat(rows(sampler, 10, "paths", 21 * SECOND)).isEmpty();
        assertThat(rows(sampler, 60, "paths", 21 * SECOND)).hasSize(1);
    }

    @Test
    void longPeriodKeepsItsRateAfterABurst() {
        TrafficSampler sampler = new TrafficSampler(0);
        load(sampler, 0, 55, 1_000, 0);
        load(sampler, 55 * SECOND, 5, 100_000, 1);
        double seconds = sampler.copy(60, true).coveredNanos(60 * SECOND) / 1e9;
        assertThat(seconds).isGreaterThan(20);
        assertThat(number(rows(sampler, 60, "sessions", 60 * SECOND).get(0), "ops") * seconds)
                .isBetween(400_000.0, 600_000.0);
    }

    @Test
    void anyBytesAreSafeAndCredentialsAreNotKept() {
        TrafficSampler sampler = new TrafficSampler(0);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 50_000; i++) {
            byte[] frame = Arrays.copyOf(READ.toArray(), 8 + random.nextInt(24));
            frame[7] = (byte) random.nextInt(110);
            frame[random.nextInt(frame.length)] = (byte) random.nextInt();
            sampler.onRequest(ADDRESS, null, 1, Bytes.wrap(frame), i * SECOND);
        }
        long now = 60_000 * SECOND;
        byte[] login = read("/password").toArray();
        login[7] = OpCode.SASL;
        sampler.onRequest(ADDRESS, null, 1, Bytes.wrap(login), now);
        sampler.onRequest(ADDRESS, null, 1, read("/long/" + "x".repeat(500)), now);
        assertThat(rows(sampler, 10, "paths", now))
                .extracting(row -> row.get().get("name"))
                .containsExactlyInAnyOrder("", "/long");
    }

    /** Item 126. */
    @Test
    void countingAllocatesNothing() {
        TrafficSampler sampler = new TrafficSampler(0);
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        load(sampler, 0, 1, 1_000, 0);
        long before = threads.getCurrentThreadAllocatedBytes();
        load(sampler, SECOND, 100, 10_000, 0);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000);
    }

    /** Prints the figures. */
    @Test
    @Tag("full")
    void costOfSamplesAndTables() {
        int requests = 4_000_000;
        int tables = 100;
        java.lang.management.ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        for (int run = 0; run < 6; run++) {
            TrafficSampler sampler = new TrafficSampler(0);
            long start = threads.getCurrentThreadCpuTime();
            for (int i = 0; i < requests; i++) {
                sampler.onRequest(ADDRESS, null, i & 255, READ, i * SECOND / 20_000);
                sampler.onReply(i & 255, 7, 100);
            }
            long counted = threads.getCurrentThreadCpuTime();
            for (int i = 0; i < tables; i++) {
                assertThat(rows(sampler, 10, "clients", 200 * SECOND)).hasSize(1);
            }
            System.out.printf(
                    Locale.ROOT,
                    "top: %d ns per request, %d us per table%n",
                    (counted - start) / requests,
                    (threads.getCurrentThreadCpuTime() - counted) / tables / 1_000);
        }
    }
}
