package synod.it.guarantees;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.check.Guarantee;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;

/** Apache ZooKeeper under the faults of {@link GuaranteesIT}. It does not give all of these guarantees, so violations are only printed. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class ApacheGuaranteesIT {
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void drawnFaultsAreJudged(int servers) throws Exception {
        Trial.run(Product.APACHE, servers, Schedule.draw(servers)).assertJudged(Guarantee.values());
    }
}
