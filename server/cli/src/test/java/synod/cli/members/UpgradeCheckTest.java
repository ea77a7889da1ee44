package synod.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the findings of {@code synod upgrade check}. {@code OperationPagesIT} runs it with real servers. */
class UpgradeCheckTest {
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
        assertThat(new UpgradeCheck(metrics, MEMBERS).lines())
                .contains("1       leader      ok       1.0")
                .endsWith(
                        "There is no scheduled backup: take one with synod backup save.",
                        "Upgrade the servers in this order: 4, 2, 3, 1.");
    }

    @Test
    void commitTellsTwoBuildsApart() {
        metrics.put("b", page(2, "follower").replace(",java=", ",commit=\"3cfc6202\",java="));
        assertThat(new UpgradeCheck(metrics, MEMBERS).lines())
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
        UpgradeCheck check = new UpgradeCheck(metrics, MEMBERS);

        assertThat(check.problems()).first().asString().contains(problem);
        assertThat(check.lines()).noneMatch(line -> line.contains("in this order"));
    }

    @Test
    void everyMemberMustBeAsked() {
        metrics.remove("d");

        assertThat(new UpgradeCheck(metrics, MEMBERS).problems())
                .singleElement()
                .asString()
                .startsWith("server 4 was not asked");
    }

    @ParameterizedTest
    @CsvSource({"b:2888, false", "b:2999, true", "c:2888, true"})
    void memberAtAnotherAddressIsNoted(String own, boolean isNoted) {
        UpgradeCheck check = new UpgradeCheck(metrics, MEMBERS);
        List<String> file = List.of("server.1=a:2888:3888", "server.2=" + own + ":3888");
        var server = new MemberStatus.Server(2, "voter", "b:2888:3888", true, false, 0L, "1.0", 0L, true, true, file);

        check.checkAddresses(new MemberStatus(1L, 0L, null, null, null, List.of(server)));

        assertThat(check.lines().stream().anyMatch(line -> line.startsWith("Server 2 listens at " + own)))
                .isEqualTo(isNoted);
        assertThat(check.problems()).isEmpty();
    }
}
