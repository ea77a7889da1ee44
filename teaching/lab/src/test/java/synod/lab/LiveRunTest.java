package synod.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.lab.play.LiveRun;
import synod.lab.play.Moment;
import synod.lab.play.Scenario;
import synod.lab.play.ScenarioException;

/** Tests runs that grow move by move, and the lines of scenarios that exist for them. */
@Tag("full")
class LiveRunTest {
    private static final String PAXOS = "protocol paxos/nodes P A B C/proposers P/propose P X/";
    private static final String COMMIT = "protocol 2pc/nodes coord A B/begin/";
    private static final String LOG = "protocol multipaxos/nodes A B C/run 1s until A leads/run 60ms/";

    private static LiveRun open(String text, String... conditions) {
        Scenario scenario = Scenario.parse(text);
        return new LiveRun(scenario, 0, List.of(conditions));
    }

    private static Moment last(LiveRun run) {
        return run.moment(run.size() - 1);
    }

    @ParameterizedTest
    @CsvSource({
        PAXOS + "hold Prepare to A B/run 90ms, chosen X, false",
        PAXOS + "hold Prepare to A B/run 20ms/unhold all/run 20ms, chosen X, true",
        PAXOS + "hold Prepare/deliver Prepare/run 20ms, chosen X, true",
        PAXOS + "step 7, chosen X, false",
        PAXOS + "step 8, chosen X, true",
        PAXOS + "deliver Prepare/deliver Promise/deliver Accept nth 3, C accepted X, true",
        PAXOS + "deliver Prepare/deliver Promise/deliver Accept nth 3, A accepted X, false",
        PAXOS + "disk A slow/deliver Prepare to A/drop Prepare, nothing in-transit, true",
        PAXOS + "disk A slow/deliver Prepare to A/drop Prepare/timer A, nothing in-transit, false",
        PAXOS + "disk A slow/deliver Prepare to A/drop Prepare/crash A/restart A/timer A, nothing in-transit, true",
        PAXOS + "run 30ms/crash A/restart A, A accepted X, true",
        PAXOS + "disk A lying/run 30ms/crash A/restart A, A accepted X, false",
        PAXOS + "disk A lying/run 30ms/disk A normal/crash A/restart A, A accepted X, true",
        PAXOS + "run 30ms/disk A lying/crash A/restart A, A accepted X, true",
        PAXOS + "drop Prepare to A, dropped 2, false",
        PAXOS + "drop Prepare to A B, dropped 2, true",
        COMMIT + "disk A slow/run 90ms, outcome none, true",
        COMMIT + "disk A slow/run 400ms, all decided, true",
        COMMIT + "deliver Prepare/crash A/restart A, A in-doubt, true",
        COMMIT + "disk A lying/deliver Prepare/crash A/restart A, A in-doubt, false",
        COMMIT + "crash coord/run 1s, calm 1s, true",
        COMMIT + "run 1s/crash coord/run 900ms, calm 1s, false",
        COMMIT + "partition A/run 2s, calm 1s, false",
        COMMIT + "pause A/run 2s, calm 1s, false",
        COMMIT + "hold Prepare/run 2s, calm 1s, false",
        LOG + "pause A/run 1s, two leaders, false",
        LOG + "pause A/run 1s/resume A, two leaders, true",
        LOG
                + "disk A lying/disk B lying/partition C/propose A x=1/run 60ms/crash A B/restart A B/heal/run 2s, broken ML10, true",
        LOG + "partition C/propose A x=1/run 60ms/crash A B/restart A B/heal/run 2s, nothing broken, true"
    })
    void aConditionHasItsResult(String lines, String condition, boolean result) {
        assertThat(last(open(lines.replace('/', '\n'), condition)).conditions()).containsExactly(result);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "disk A fast; slow, lying or normal",
                "step many; expected a number of steps",
                "deliver Prepare nth; expected one number",
                "deliver Prepare nth 4; no such message",
                "hold Accept; no such message",
                "crash A Z; found \"Z\""
            })
    void aWrongMoveChangesNothing(String move, String error) {
        LiveRun run = open(PAXOS.replace('/', '\n'));
        String before = run.source(run.size() - 1);
        assertThatThrownBy(() -> run.move(move))
                .isInstanceOf(ScenarioException.class)
                .hasMessageContaining(error);
        assertThat(run.source(run.size() - 1)).isEqualTo(before);
        assertThat(run.step()).isTrue();
        assertThat(last(run).step().caption()).isEqualTo("A receives Prepare from P");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "paxos-stale-proposer",
                "multipaxos-lone-proposal",
                "zab-sync-trunc",
                "3pc-partition-inconsistent"
            })
    void theSourceOfEachMomentEndsWithIt(String name) {
        LiveRun run = open(String.valueOf(Library.text(name)));
        for (int index = 0; index < run.size(); index++) {
            LiveRun part = open(run.source(index));
            assertThat(part.size()).isEqualTo(index + 1);
            assertThat(last(part)).isEqualTo(run.moment(index));
        }
    }

    @Test
    void aStepEndsIfOnlyHeartbeatsAreLeft() {
        LiveRun run = open(LOG.replace('/', '\n'));
        assertThat(run.step()).isFalse();
        assertThat(last(run).step().caption()).isEqualTo("time passes");
    }

    @Test
    void aRunHasALimit() {
        String text = "protocol 2pc\nnodes coord A\n" + "pause A\n".repeat(LiveRun.MAX_MOMENTS);
        assertThatThrownBy(() -> open(text)).hasMessageContaining("too long");
    }
}
