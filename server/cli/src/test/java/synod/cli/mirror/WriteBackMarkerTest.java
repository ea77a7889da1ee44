package synod.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.tree.Stat;

final class WriteBackMarkerTest {
    private static Stat at(long zxid) {
        return new Stat(1, zxid, 0, 0, 0, 0, 0, 0, 0, 0, 1);
    }

    private static List<Long> foreign(WriteBackMarker marker) {
        return LongStream.rangeClosed(0, 12).filter(marker::isForeign).boxed().toList();
    }

    @Test
    void zxidsBetweenOwnWritesStayForeignOverRestarts() {
        WriteBackMarker marker = new WriteBackMarker(WriteBackMarker.ABSENT, 99, List.of(3L));
        for (long own : List.of(4L, 6L, 7L, 10L)) {
            marker = WriteBackMarker.of(marker.data(), at(own));
        }

        assertThat(foreign(marker)).containsExactly(5L, 8L, 9L, 11L, 12L);
        assertThat(marker.synodZxid()).isEqualTo(99);
    }

    @Test
    void onlyGapsFillTheMarker() {
        WriteBackMarker dense = new WriteBackMarker(0, 0, List.of(0L));
        WriteBackMarker sparse = dense;
        for (int i = 1; i <= 300; i++) {
            dense = dense.written(at(i));
            sparse = sparse.written(at(2L * i));
        }

        assertThat(dense.isFull()).isFalse();
        assertThat(sparse.isFull()).isTrue();
    }

    @Test
    void markerWithOtherDataAcceptsEverythingBeforeIt() {
        assertThat(foreign(WriteBackMarker.of(null, at(10)))).containsExactly(11L, 12L);
        for (String text : List.of("", "mine", "zxids ", "zxids 1", "zxids 1 x")) {
            assertThat(foreign(WriteBackMarker.of(text.getBytes(StandardCharsets.UTF_8), at(10))))
                    .containsExactly(11L, 12L);
        }
    }
}
