package synod.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;
import synod.tree.ErrorCode;

/** Tests of the reaction to full and slow disks. */
final class ServerReportsTest {
    private static final long FAST = 1_000;
    private static final long SLOW = 900_000;

    private final Ensemble ensemble = Ensemble.of(1, 2, 3);

    private void report(Ensemble.Node node, boolean isShort, long fsyncMicros) {
        Objects.requireNonNull(node.replica().reports()).onOwn(ensemble.now(), isShort, fsyncMicros, 0, 0);
    }

    /** Sends the reports of a few seconds. The first server in {@code bad} is bad. */
    private void seconds(int count, Ensemble.Node bad, boolean isShort, long badMicros, long otherMicros) {
        for (int i = 0; i < count; i++) {
            for (Ensemble.Node node : ensemble.all()) {
                report(node, node == bad && isShort, node == bad ? badMicros : otherMicros);
            }
            ensemble.run(1_000);
        }
    }

    /** Item 77. */
    @Test
    void leaderWithFullDiskHandsOverAndWritesContinue() {
        ensemble.runUntilServing();
        Ensemble.Node first = ensemble.leader();
        seconds(4, first, true, FAST, FAST);
        assertThat(ensemble.leader()).isNotSameAs(first);
        TestClient client = TestClient.connect(ensemble, first, 4_000);
        assertThat(client.create("/a", "", 0).error()).isZero();
    }

    /** Item 76: writes that need space are refused when a quorum lacks it, and accepted again afterwards. */
    @Test
    void writesAreRefusedIfAQuorumLacksSpace() {
        ensemble.runUntilServing();
        TestClient client = TestClient.connect(ensemble, ensemble.node(1), 4_000);
        for (int i = 0; i < 3; i++) {
            for (int id = 1; id <= 3; id++) {
                report(ensemble.node(id), id < 3, FAST);
            }
            ensemble.run(1_000);
        }
        assertThat(client.create("/a", "", 0).error()).isEqualTo(ErrorCode.SYSTEM_ERROR.code());
        seconds(2, ensemble.node(1), false, FAST, FAST);
        assertThat(client.create("/a", "", 0).error()).isZero();
    }

    /** Items 78 and 79: a slow leader hands over once, but not if all disks are slow. */
    @Test
    void onlyTheSlowLeaderAmongFastServersHandsOver() {
        ensemble.runUntilServing();
        Ensemble.Node first = ensemble.leader();
        seconds(6, first, false, SLOW, SLOW / 2);
        assertThat(ensemble.leader()).isSameAs(first);
        seconds(2, first, false, SLOW, FAST);
        seconds(1, first, false, FAST, FAST);
        assertThat(ensemble.leader()).isSameAs(first);
        seconds(6, first, false, SLOW, FAST);
        Ensemble.Node second = ensemble.leader();
        assertThat(second).isNotSameAs(first);
        seconds(6, second, false, SLOW, FAST);
        assertThat(ensemble.leader()).isNotSameAs(first);
    }
}
