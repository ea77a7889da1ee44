package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangeTest {
    /** Both builds are four times slower in the second round. This does not change the result. */
    @Test
    void comparesValuesOfSameRound() {
        Change change = Change.between(new double[] {400, 100, 400}, new double[] {440, 111, 436});
        assertThat(change.ratio()).isCloseTo(1.1, within(0.001));
        assertThat(change.isNoise()).isFalse();
        assertThat(change.show()).isEqualTo("**+10.0%** (+7.5 to +12.5)");
    }

    @Test
    void contradictoryRoundsAreNoise() {
        Change change = Change.between(new double[] {100, 100, 100}, new double[] {110, 95, 101});
        assertThat(change.isNoise()).isTrue();
        assertThat(change.show()).startsWith("+1.8% (").endsWith("), noise");
    }

    @Test
    void twoRoundsSayNothingAboutNoise() {
        assertThat(Change.between(new double[] {100, 100}, new double[] {50, 50})
                        .show())
                .isEqualTo("-50.0%, too few rounds");
    }

    @Test
    void ignoresPairsWithoutRatio() {
        assertThat(Change.between(new double[] {0, 100, 5}, new double[] {7, 100})
                        .rounds())
                .isEqualTo(1);
        assertThat(Change.between(new double[] {0}, new double[] {1}).show()).isEmpty();
    }

    /** The quantile for 19 degrees of freedom is 2.093. */
    @Test
    void approximatesQuantileForManyRounds() {
        double[] before = IntStream.range(0, 20).mapToDouble(i -> 1).toArray();
        double[] after = IntStream.range(0, 20)
                .mapToDouble(i -> Math.exp(i % 2 == 0 ? 1 : -1))
                .toArray();
        double error = Math.sqrt(20.0 / 19 / 20);
        assertThat(Math.log(Change.between(before, after).factor()) / error).isCloseTo(2.093, within(0.005));
    }
}
