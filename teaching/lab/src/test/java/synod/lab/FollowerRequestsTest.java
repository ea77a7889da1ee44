package synod.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.lab.play.Scenario;
import synod.lab.trace.Trace.Check;

/** A follower in the lab serves its clients through the leader, as a real server does. */
final class FollowerRequestsTest {
    private static void assertMet(String protocol, String moves) {
        String text = "protocol " + protocol + "; nodes A B C; run 1s; " + moves + "; expect nothing broken";
        assertThat(Lab.play(Scenario.parse(text.replace("; ", "\n")), null, 0).checks())
                .allMatch(Check::holds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"multipaxos", "zab"})
    void aWriteAtAFollowerReachesAllServers(String protocol) {
        assertMet(
                protocol,
                "propose B x=1; deliver Forward; run 100ms; expect A applied x=1; expect B applied x=1; expect C applied x=1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"multipaxos", "zab"})
    void aLateCopyDoesNotRepeatTheWrite(String protocol) {
        assertMet(
                protocol,
                "propose B x=1; hold Forward; duplicate Forward; propose B x=2; run 100ms;"
                        + " deliver Forward; run 100ms; expect B applied x=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease", "quorum"})
    void aFollowerThatIsBehindAnswersWithTheNewestWrite(String mode) {
        assertMet(
                "multipaxos",
                "propose A x=1; drop Accept to B; run 1s until A applied x=1; read B " + mode
                        + "; expect B silent; run 1s; expect B answered x=1");
    }

    @Test
    void aServerWithoutALeaderRefusesARead() {
        assertMet("multipaxos", "crash A C; run 2s; read B quorum; expect B refused");
    }
}
