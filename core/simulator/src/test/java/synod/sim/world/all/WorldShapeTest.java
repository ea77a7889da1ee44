package synod.sim.world.all;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.sim.world.WorldResult;

final class WorldShapeTest {
    private static final List<WorldShape> DRAWN = LongStream.rangeClosed(1, 2_000)
            .mapToObj(seed -> WorldShape.of(seed, 0))
            .toList();

    @Test
    void seedsDrawFewAndManyClients() {
        assertThat(DRAWN).extracting(WorldShape::clients).contains(1, 32);
        assertThat(DRAWN).extracting(WorldShape::seconds).contains(4, 40);
    }

    @Test
    void shrinkingKeepsOnlyWhatTheFailureNeeds() {
        Predicate<WorldShape> fails = shape -> shape.parts().containsAll(List.of("keys", "full-disks"))
                && shape.clients() >= 2
                && shape.seconds() >= 3;
        WorldShape failing = DRAWN.stream()
                .filter(fails.and(shape -> shape.clients() > 8))
                .findFirst()
                .orElseThrow();

        WorldShape smallest = Shrinker.shrink(failing, fails);

        assertThat(smallest.parts()).containsExactly("keys", "full-disks");
        assertThat(smallest.command())
                .contains("--clients 2 --seconds 3 --without ")
                .doesNotContain("keys");
    }

    @Test
    @Tag("full")
    void faultsThatAreLeftOutDoNotHappen() {
        for (WorldShape shape : DRAWN.subList(0, 5)) {
            WorldResult result = CombinedWorld.run(shape.withClients(1).without(shape.parts()), null);

            assertThat(result.failure()).isNull();
            assertThat(result.effects())
                    .doesNotContainKeys(
                            "message lost",
                            "partition",
                            "pause",
                            "bit rot",
                            "disk full",
                            "slow fsync",
                            "wall clock jumped");
        }
    }

    @Test
    void unknownPartIsRefused() {
        assertThatThrownBy(() -> DRAWN.get(0).without(List.of("key")))
                .hasMessageContaining("choose from switch, zab-faults");
    }
}
