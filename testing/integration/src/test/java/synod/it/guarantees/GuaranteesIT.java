package synod.it.guarantees;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.check.Guarantee;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;

/** Synod under drawn faults. {@code -Dsynod.it.seed} chooses them, and {@code -Dsynod.it.seconds} the length of each run. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class GuaranteesIT {
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void drawnFaultsBreakNoGuarantee(int servers) throws Exception {
        Verdict verdict = Trial.run(Product.SYNOD, servers, Schedule.draw(servers));
        verdict.assertKept();
        verdict.assertJudged(Guarantee.values());
    }
}
