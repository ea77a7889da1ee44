package synod.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the findings of {@code synod upgrade check}. {@code OperationPagesIT} runs it with real servers. */
@Tag("full")
class UpgradeCheckTest {
    private static final String NEW = "2.0";
    private static final List<Long> MEMBERS = List.of(1L, 2L, 3L, 4L);

    private final Map<String, String> metrics = new TreeMap<>(Map.of(
            "a", page(1, "leader"), "b", page(2, "follower"), "c", page(3, "follower"), "d", page(4, "observer")));

    private static String page(int id, String role) {
        return """
                synod_info{version="1.0",java="17",ensemble="e1",member="%d"} 1
                synod_role{role="looking"} 0
                synod_role{role="%s"} 1
                synod_ready 1
                synod_voting %d
                synod_membership_change_age_seconds 0.0
                synod_peer_behind_seconds{peer="3"} 0.5
                synod_disk_state{state="ok"} 1
                """.formatted(id, role, role.equals("observer") ? 0 : 1);
    }

    @Test
    void observersGoFirstAndTheLeaderLast() {
        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).lines())
                .contains("1       leader      ok       1.0")
                .endsWith(
                        "There is no scheduled backup: take one with synod backup save.",
                        "Upgrade the servers in this order: 4, 2, 3, 1.");
    }

    @Test
    void upgradedServersLeaveTheOrder() {
        metrics.put("b", page(2, "follower").replace("1.0", NEW));
        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).lines())
                .endsWith("Upgrade the servers in this order: 4, 3, 1.");

        metrics.replaceAll((address, page) -> page.replace("1.0", NEW));
        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).lines())
                .endsWith("All servers run this release already. The order for a restart is 4, 2, 3, 1.");
    }

    @Test
    void settingsOfTheRemainingServersAreReportedAsNotChecked() {
        metrics.put("b", page(2, "follower").replace("1.0", NEW));
        UpgradeCheck check = new UpgradeCheck(metrics, MEMBERS, NEW, false);

        assertThat(check.problems()).isEmpty();
        assertThat(check.lines())
                .filteredOn(line -> line.startsWith("Not checked:"))
                .singleElement()
                .asString()
                .contains("settings of server 4, 3, 1.", "synod upgrade check --config ZOO.CFG");
    }

    @Test
    void commitTellsTwoBuildsApart() {
        metrics.put("b", page(2, "follower").replace(",java=", ",commit=\"3cfc6202\",java="));
        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).lines())
                .contains("2       follower    ok       1.0-3cfc6202", "3       follower    ok       1.0");
    }

    @ParameterizedTest
    @CsvSource({
        "ready 1, ready 0, server 2 does not serve clients",
        "voting 1, voting 0, server 2 does not vote",
        "} 0.5, } 9.5, server 3 is behind",
        "ok, reserve, the disk of server 2 is full",
        "seconds 0.0, seconds 1.5, server 2 is changing the members",
        "e1, e2, different ensembles",
        "synod_info, other, b has not loaded its data"
    })
    void problemIsNamedInsteadOfAnOrder(String good, String bad, String problem) {
        metrics.put("b", page(2, "follower").replace(good, bad));
        UpgradeCheck check = new UpgradeCheck(metrics, MEMBERS, NEW, false);

        assertThat(check.problems()).first().asString().contains(problem);
        assertThat(check.lines()).noneMatch(line -> line.contains("in this order"));
    }

    /** Gives all servers a heap of 256 MiB and these metrics, with commas between them. */
    private UpgradeCheck checkWith(String figures) {
        String heap = "jvm_memory_bytes_max{area=\"heap\"} 2.68435456E8\n";
        metrics.replaceAll((address, page) -> page + heap + figures.replace(", ", "\n") + "\n");
        return new UpgradeCheck(metrics, MEMBERS, NEW, false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            znode_count 200000, approximate_data_size 2.0E8 | data
            global_sessions 500000 | sessions
            watch_count 900000 | watches
            num_alive_connections 20000 | connections
            max_client_response_size 2.0E7 | replies
            """)
    void useAboveALimitNamesAHeapThatIsEnough(String figures, String part) {
        UpgradeCheck check = checkWith(figures);

        assertThat(check.problems()).hasSize(4).allMatch(problem -> problem.contains(part));
        assertThat(check.lines()).endsWith("Restart the servers in this order: 4, 2, 3, 1.");
        long advised = Long.parseLong(check.problems().get(0).replaceFirst(".*-Xmx([0-9]+)m", "$1")) << 20;
        metrics.replaceAll((address, page) -> page.replace("2.68435456E8", Long.toString(advised)));
        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "znode_count 110000, approximate_data_size 1.1E8",
                "synod_memory_data_bytes 2.0E8, synod_memory_data_limit_bytes 2.1E8",
                "max_client_response_size 3.0E7, synod_memory_replies_limit_bytes 5.0E7",
                "num_alive_connections 400, max_file_descriptor_count 1024"
            })
    void useWithinTheLimitsIsNoProblem(String figures) {
        assertThat(checkWith(figures).problems()).isEmpty();
    }

    @Test
    void fullDataThatThisReleaseHasRoomForNeedsNoLargerHeap() {
        UpgradeCheck check = checkWith("synod_memory_data_bytes 2.2E7, synod_memory_data_limit_bytes 2.1E7");

        assertThat(check.problems()).isEmpty();
        assertThat(String.join("\n", check.lines())).contains("needs -Xmx64m", "gives it more of the same heap");
    }

    /** Gives all servers a collector and znodes of one length. */
    private UpgradeCheck checkWith(String collector, long znodes, long length, int dataMiB, int limitMiB) {
        return checkWith("jvm_gc_collection_seconds_count{gc=\"" + collector + "\"} 3, znode_count " + znodes
                + ", approximate_data_size " + znodes * length
                + ", synod_memory_data_bytes "
                + (dataMiB << 20) + ", synod_memory_data_limit_bytes " + (limitMiB << 20));
    }

    private static long advisedMiB(UpgradeCheck check) {
        return Long.parseLong(String.join(" ", check.lines()).replaceFirst(".*?needs -Xmx([0-9]+)m.*", "$1"));
    }

    @ParameterizedTest
    @CsvSource({
        "Shenandoah Pauses, 700, 135000, 101, 147",
        "Shenandoah Cycles, 300, 265000, 100, 147",
        "ZGC Cycles, 294, 350000, 148, 147",
        "Copy, 900000, 100, 148, 147"
    })
    void dataAboveTheLimitOfItsCollectorIsAProblem(
            String collector, long znodes, long length, int dataMiB, int limitMiB) {
        UpgradeCheck check = checkWith(collector, znodes, length, dataMiB, limitMiB);

        assertThat(check.problems()).hasSize(4).allMatch(problem -> problem.contains("refuses data"));
        long advised = advisedMiB(check);
        assertThat(advised).isGreaterThan(256);
        metrics.replaceAll((address, page) -> page.replace("2.68435456E8", Long.toString(advised << 20)));
        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Shenandoah Pauses, 100, true", "Shenandoah Pauses, 60, false", "G1 Young Generation, 100, false"})
    void largeValuesThatAnAverageCanHideGetANote(String collector, int dataMiB, boolean isNoted) {
        UpgradeCheck check = checkWith(collector, 100_000, 500, dataMiB, 147);

        assertThat(check.problems()).isEmpty();
        assertThat(check.lines().stream().anyMatch(line -> line.startsWith("With Shenandoah, large values")))
                .isEqualTo(isNoted);
    }

    /** The data are 925 values of 135 kB, beside some small znodes. A server with Shenandoah needs 400 MiB for them. */
    @ParameterizedTest
    @CsvSource({"925, true", "1020, true", "1300, true", "9000, true", "100000, false"})
    void namedHeapHoldsLargeValuesAmongSmallOnes(long znodes, boolean isProblem) {
        UpgradeCheck check = checkWith("Shenandoah Pauses", znodes, 925L * 135_000 / znodes, 133, 147);

        assertThat(!check.problems().isEmpty()).isEqualTo(isProblem);
        assertThat(check.lines())
                .filteredOn(line -> line.contains("server 1") && line.contains("-Xmx"))
                .singleElement()
                .satisfies(line -> assertThat(Long.parseLong(line.replaceAll(".*-Xmx(\\d+)m.*", "$1")))
                        .isBetween(450L, 600L));
    }

    @Test
    void upgradedServerKnowsItsLimitBetterThanTheAverageTells() {
        metrics.replaceAll((address, page) -> page.replace("1.0", NEW));

        assertThat(checkWith("Shenandoah Pauses", 700, 135_000, 101, 140).problems())
                .isEmpty();
    }

    @Test
    void upgradedServerWithFullDataIsPromisedNothing() {
        metrics.replaceAll((address, page) -> page.replace("1.0", NEW));

        assertThat(checkWith("G1 Young Generation", 1000, 100, 21, 20).lines())
                .contains("The memory limit is reached at server 1. Run synod doctor for the cause.");
    }

    @Test
    void connectionsMustFitWithOneServerDown() {
        assertThat(checkWith("num_alive_connections 600, max_file_descriptor_count 1024")
                        .problems())
                .first()
                .asString()
                .startsWith("server 4 may open 1024 files")
                .contains("would have 800 with one server down");
    }

    @Test
    void everyMemberMustBeAsked() {
        metrics.remove("d");

        assertThat(new UpgradeCheck(metrics, MEMBERS, NEW, false).problems())
                .singleElement()
                .asString()
                .startsWith("server 4 was not checked");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "5, true", "6, false"})
    void levelBelowTheServedOneIsAProblem(long level, boolean isProblem) {
        UpgradeCheck check = new UpgradeCheck(metrics, MEMBERS, NEW, false);

        check.checkLevel(level);

        assertThat(check.lines().getLast())
                .startsWith(isProblem ? "Problem: the ensemble has feature level " + level : "Upgrade the servers");
    }
}
