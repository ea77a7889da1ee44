package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests that the comparison of running servers tells a difference from a write in progress. */
class LiveComparisonTest {
    /** Server with one znode, whose content depends on the number of syncs so far. */
    private static final class Scripted implements LiveComparison.Source {
        private final IntUnaryOperator content;
        private final String name;
        private int syncs;

        Scripted(String name, IntUnaryOperator content) {
            this.name = name;
            this.content = content;
        }

        @Override
        public List<LiveComparison.View> read(List<String> paths) {
            return paths.stream()
                    .map(path -> path.equals("/")
                            ? new LiveComparison.View(List.of(), List.of(name))
                            : new LiveComparison.View(List.of(content.applyAsInt(syncs)), List.of()))
                    .toList();
        }

        @Override
        public void sync() {
            syncs++;
        }
    }

    private static LiveComparison compare(IntUnaryOperator one, IntUnaryOperator two) throws InterruptedException {
        return compare("a", one, two);
    }

    private static LiveComparison compare(String name, IntUnaryOperator one, IntUnaryOperator two)
            throws InterruptedException {
        LiveComparison comparison = new LiveComparison(
                new TreeMap<>(Map.of("one", new Scripted(name, one), "two", new Scripted(name, two))));
        comparison.run(count -> {});
        return comparison;
    }

    @Test
    void lastingDifferenceIsReported() throws InterruptedException {
        assertThat(compare(syncs -> 1, syncs -> 2).differences()).containsExactly("/a differs between one and two");
    }

    @Test
    void serverThatLagsIsEqualAfterASync() throws InterruptedException {
        assertThat(compare(syncs -> 1, syncs -> Math.min(1, syncs)).summary())
                .isEqualTo("2 znodes are equal on 2 servers.");
    }

    @Test
    void znodeThatAlwaysChangesIsCountedSeparately() throws InterruptedException {
        LiveComparison comparison = compare(syncs -> syncs, syncs -> -1);

        assertThat(comparison.differences()).isEmpty();
        assertThat(comparison.summary()).contains("1 changed too often");
    }

    @Test
    void quotaUsageMayChangeAndReturnBetweenTwoAnswers() throws InterruptedException {
        String usage = "zookeeper/quota/a/zookeeper_stats";
        assertThat(compare(usage, syncs -> 1, syncs -> syncs < 8 ? 2 : 1).summary())
                .isEqualTo("2 znodes are equal on 2 servers.");
        assertThat(compare(usage, syncs -> 1, syncs -> 2).differences()).hasSize(1);
    }
}
