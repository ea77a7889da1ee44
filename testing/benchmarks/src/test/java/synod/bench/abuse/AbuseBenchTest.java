package synod.bench.abuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.tree.ErrorCode;

/** The plan of a run, and its verdict. */
final class AbuseBenchTest {
    private static final int FULL = ErrorCode.QUOTA_EXCEEDED.code();

    private final PoliteCalls calls = new PoliteCalls();

    private static List<Set<Greed>> phases(long seed, int seconds) {
        return new AbuseBench(Greed.named(List.of()), seed, seconds, false, List.of(), Path.of("unused")).phases();
    }

    @Test
    void theSeedDecidesThePhases() {
        assertThat(phases(1, 600)).hasSize(30).isEqualTo(phases(1, 600)).isNotEqualTo(phases(2, 600));
    }

    @Test
    void aShortRunHasEveryKind() {
        assertThat(phases(1, 3).stream().flatMap(Set::stream)).contains(Greed.values());
    }

    @Test
    void kindsAreChosenByName() {
        assertThat(Greed.named(List.of("half-frames", "reads"))).containsExactly(Greed.READS, Greed.HALF_FRAMES);
        assertThatThrownBy(() -> Greed.named(List.of("read"))).hasMessageContaining("there are reads, ");
    }

    @Test
    void aWriteThatIsRefusedForFullDataIsAnsweredButADeleteIsNot() {
        assertThat(calls.totals().isGood()).as("without a call").isFalse();
        calls.onAnswer("create", 1, FULL);
        assertThat(calls.totals().full()).isOne();
        assertThat(calls.totals().isGood()).isTrue();
        calls.onAnswer("delete", 1, FULL);
        assertThat(calls.totals().isGood()).isFalse();
    }

    @Test
    void aCallThatWaitsTooLongMissesTheGoal() {
        calls.onAnswer("getData", PoliteCalls.LIMIT_NANOS, 0);
        assertThat(calls.totals().isGood()).isTrue();
        calls.onWait("sync", PoliteCalls.LIMIT_NANOS + 1);
        assertThat(calls.totals().isGood()).isFalse();
        assertThat(calls.totals().longest().name()).isEqualTo("sync");
    }

    @Test
    void anEndedSessionMissesTheGoal() {
        calls.onAnswer("getData", 1, 0);
        calls.onEndedSession();
        assertThat(calls.totals().isGood()).isFalse();
    }
}
