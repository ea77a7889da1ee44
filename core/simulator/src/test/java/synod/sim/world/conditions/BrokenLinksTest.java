package synod.sim.world.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.sim.host.LinkCondition;
import synod.sim.host.SimServer;
import synod.sim.world.World;
import synod.sim.world.WorldSettings;

/** The followers lose their connections to the leader. They must tell a crash from connections that are about to return. */
@Tag("full")
final class BrokenLinksTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    /** Returns an idle ensemble of five voters with a given leader. */
    private static World ledBy(int number, int roundTripMillis) {
        World world = new World(new WorldSettings(5, 0, SECOND, SECOND, 1, false, false), 1, null, List.of());
        for (SimServer one : world.nodes()) {
            for (SimServer other : world.nodes()) {
                world.network().setLink(one.id, other.id, new LinkCondition(roundTripMillis * MILLISECOND / 2, 0, 0));
            }
        }
        world.nodes().forEach(SimServer::start);
        world.form();
        world.runUntil(world.now() + 5 * SECOND);
        SimServer wanted = world.nodes().get(number - 1);
        SimServer first = leader(world);
        if (first != wanted) {
            first.input(replica -> replica.members().transferLeadership(first.clock(), wanted.id));
        }
        world.runUntil(world.now() + 10 * SECOND);
        assertThat(leader(world)).isSameAs(wanted);
        return world;
    }

    private static SimServer leader(World world) {
        return world.nodes().stream().filter(SimServer::isLeading).findFirst().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "4, 5", "5, 1"})
    void theNextVoterReplacesACrashedLeaderInOneElection(int crashed, int next) {
        World world = ledBy(crashed, 0);
        int elections = world.countOf("election");
        leader(world).keepDown(true);
        leader(world).crashHere();
        world.runUntil(world.now() + 90 * MILLISECOND);
        assertThat(leader(world)).isSameAs(world.nodes().get(next - 1));
        world.runUntil(world.now() + 5 * SECOND);
        assertThat(world.countOf("election")).isEqualTo(elections + 1);
    }

    @Test
    void aLeaderThatRegainsAQuorumWithinTheGracePeriodStays() {
        World world = ledBy(2, 10);
        int elections = world.countOf("election");
        for (int i = 0; i < 20; i++) {
            // The first voter to ask has got its answers by then, and has no link itself.
            world.network().isolate(leader(world).id, 35 * MILLISECOND);
            world.network().interrupt(leader(world).id, world.nodes().get(2).id, 150 * MILLISECOND, false);
            world.runUntil(world.now() + 1_017 * MILLISECOND);
        }
        assertThat(world.countOf("election")).isEqualTo(elections);
    }

    /** A client with a session timeout of 10 s is sent away after about 5 s, and an old connection can stay silent for longer. */
    @ParameterizedTest
    @CsvSource({"2, 3400", "3, 4750"})
    void aServerThatLosesAllPeersInSilenceDialsBeforeItsClientsMustLeave(int number, int millis) {
        World world = ledBy(2, 0);
        SimServer server = world.nodes().get(number - 1);
        world.network().hold(server.id, 10 * SECOND);
        world.runUntil(world.now() + 2_900 * MILLISECOND);
        int before = world.countOf("link renewed");
        world.runUntil(world.now() + (millis - 2_900) * MILLISECOND);
        assertThat(before).isZero();
        assertThat(world.countOf("link renewed")).isEqualTo(4);
    }

    /** The outages are as long as the shortest rest of a leader lease. */
    @ParameterizedTest
    @CsvSource({"0, 24", "10, 44", "40, 104", "100, 149"})
    void connectionsThatReturnWithinTheGracePeriodCauseNoElection(int roundTripMillis, int outageMillis) {
        World world = ledBy(2, roundTripMillis);
        int elections = world.countOf("election");
        for (int i = 0; i < 20; i++) {
            world.network().isolate(leader(world).id, outageMillis * MILLISECOND);
            world.runUntil(world.now() + 1_017 * MILLISECOND);
        }
        assertThat(world.countOf("election")).isEqualTo(elections);
    }
}
