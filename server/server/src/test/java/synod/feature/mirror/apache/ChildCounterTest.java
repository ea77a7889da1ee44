package synod.feature.mirror.apache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.tree.Stat;

class ChildCounterTest {
    @ParameterizedTest
    @ValueSource(
            ints = {
                3,
                (1 << 30) - 1,
                1 << 30,
                (1 << 30) + 2,
                Integer.MAX_VALUE,
                Integer.MIN_VALUE + 3,
                -(1 << 30) - 5,
                -999_999_990,
                -1
            })
    void counterFollowsFromTheStatAndTheNames(int counter) {
        for (String prefix : List.of("lock-", "n", "")) {
            List<String> names = List.of(
                    "report-1700000000",
                    prefix + String.format(Locale.ROOT, "%010d", counter - 3),
                    prefix + String.format(Locale.ROOT, "%010d", counter - 1));
            Stat stat = new Stat(1, 1, 0, 0, 0, 2 * counter - names.size(), 0, 0, 0, names.size(), 2);
            assertThat(ChildCounter.of(stat, ChildCounter.isNegative(stat, names)))
                    .as("%s", names)
                    .isEqualTo(counter);
        }
    }
}
