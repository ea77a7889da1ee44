package synod.service.zookeeper.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.Request;

class ChangeFormatTest {
    private final RecordedTree server = new RecordedTree();

    private List<ZnodeChange> changes() {
        List<ZnodeChange> changes = new ArrayList<>();
        server.view().scan(changes::add);
        return changes;
    }

    @Test
    void headerOfAUsualWriteIsShort() {
        server.create("/a");
        server.view();
        long before = server.log.bytes();

        for (int i = 0; i < 50; i++) {
            server.set("/a", "saved");
        }
        server.view();

        assertThat((server.log.bytes() - before) / 50).isLessThan(16 + "/a".length() + "saved".length());
    }

    @Test
    void clockThatGoesBackAndOtherSessionsAreKept() {
        long start = server.millis;
        server.create("/a");
        server.millis -= 5_000;
        server.session = Long.MIN_VALUE;
        server.create("/b", "", CreateMode.EPHEMERAL);
        server.session = 1;
        server.delete("/b");

        assertThat(changes())
                .extracting(
                        ZnodeChange::zxid,
                        change -> change.timeMillis() - start,
                        change -> change.author().session())
                .containsExactly(tuple(3L, -4_997L, 1L), tuple(2L, -4_998L, Long.MIN_VALUE), tuple(1L, 1L, 1L));
        assertThat(changes().get(0).znode().lifetime()).isNotZero();
    }

    @Test
    void nullEmptyAndLongDataDiffer() {
        server.create("/a", "", CreateMode.CONTAINER);
        server.write(new Request.SetData(Paths.of("/a"), null, -1));
        server.set("/a", "x".repeat(20_000));
        server.delete("/a");

        assertThat(changes())
                .extracting(change -> change.znode().data(), ZnodeChange::newLength)
                .containsExactly(
                        tuple(Paths.of("x".repeat(20_000)), 0),
                        tuple(null, 20_000),
                        tuple(Paths.of(""), 0),
                        tuple(null, 0));
    }
}
