package synod.service.zookeeper.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WatchedPathsTest {
    /** The mask leaves one hash for all paths, one table for all paths, or good hashes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 0xff, -1})
    void actsAsASetWhileItGrowsAndShrinks(int mask) {
        Random random = new Random(mask);
        WatchedPaths paths = new WatchedPaths();
        Map<Integer, WatchedPath> model = new HashMap<>();
        for (int step = 0; step < 60_000; step++) {
            int key = random.nextInt(4_000);
            byte[] bytes = ("/" + key).getBytes(StandardCharsets.UTF_8);
            int hash = key * 0x9e37_79b9 & mask;
            WatchedPath found = paths.get(bytes, 0, bytes.length, hash);
            assertThat(found).isSameAs(model.get(key));
            boolean grows = step / 15_000 % 2 == 0;
            if (found == null && grows) {
                WatchedPath added = new WatchedPath(bytes, hash);
                model.put(key, added);
                paths.add(added);
            } else if (found != null && !grows) {
                model.remove(key);
                paths.remove(found);
            }
        }
        List<WatchedPath> left = new ArrayList<>();
        WatchedPaths.Cursor cursor = paths.new Cursor();
        for (boolean isDone = false; !isDone; ) {
            isDone = cursor.step(left::add);
        }
        assertThat(left).containsExactlyInAnyOrderElementsOf(model.values());
        left.forEach(paths::remove);
        assertThat(paths.isEmpty()).isTrue();
        assertThat(paths.overflowBytes()).isZero();
    }
}
