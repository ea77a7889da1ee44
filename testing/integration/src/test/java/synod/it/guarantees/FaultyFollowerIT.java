package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;

/** Fixed faults of one follower, whose clients can reach the two healthy servers. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class FaultyFollowerIT {
    @ParameterizedTest
    @EnumSource
    void synodKeepsAllGuaranteesAndSessions(FollowerFault fault) throws Exception {
        Verdict verdict = Trial.run(Product.SYNOD, 3, fault.schedule());
        verdict.assertKept();
        verdict.assertJudged(fault.judged());
        assertThat(verdict.result().lostSessions())
                .as("lost sessions of %s", verdict)
                .isZero();
    }

    /** ZooKeeper does not give all of these guarantees, so its violations are only printed. */
    @ParameterizedTest
    @EnumSource
    void apacheIsJudged(FollowerFault fault) throws Exception {
        Trial.run(Product.APACHE, 3, fault.schedule()).assertJudged(fault.judged());
    }
}
