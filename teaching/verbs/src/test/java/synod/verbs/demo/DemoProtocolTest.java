package synod.verbs.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DemoProtocolTest {
    @ParameterizedTest
    @CsvSource({
        "got-commit-alone, got-commit-one-phase",
        "before-settling-settle, before-prune-request",
        "after-settling-settled, after-prune-promise",
        "got-settling-ended, got-prune",
        "wrote-settling-promised, wrote-promised",
        "forced-settling-ended, forced-pruned",
        "forced-ended, forced-ended"
    })
    void crashPointsKeepTheirEarlierNames(String earlier, String present) {
        assertThat(DemoProtocol.presentName(earlier)).isEqualTo(present).isIn(DemoProtocol.TWO_PHASE.crashPoints());
    }
}
