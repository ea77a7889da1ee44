package synod.sim.storm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The overload scenarios, which run in simulated time. Rule 86 + N of {@code testing/integration/conformance/resilience.md} is scenario N. With flow
 * control, the servers must keep their promises. Without it, the same load must break them: a load that breaks nothing proves nothing.
 */
class StormTest {
    private static String describe(StormOutcome outcome) {
        return outcome.figures().toString();
    }

    private static void check(StormScenario scenario) {
        StormOutcome with = scenario.run(true);
        assertThat(with.isGood()).as("with flow control: %s", describe(with)).isTrue();
        assertThat(with.missedGoals())
                .as("the limit of rule 89 in testing/integration/conformance/resilience.md")
                .hasSize(scenario == StormScenario.S3 ? 1 : 0);
        StormOutcome without = scenario.run(false);
        assertThat(without.isGood())
                .as("without flow control: %s", describe(without))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"S3", "S4", "S6"})
    @Tag("full")
    void flowControlProtectsClients(StormScenario scenario) {
        check(scenario);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"S2", "S7", "S8", "S9", "S10"})
    void flowControlProtectsClientsInLongerScenarios(StormScenario scenario) {
        check(scenario);
    }

    /** The design of the log solves these without flow control, which must not get in the way. */
    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"S1", "S5", "S11", "S12"})
    void flowControlDoesNoHarm(StormScenario scenario) {
        assertThat(scenario.run(false).isGood()).isTrue();
        StormOutcome with = scenario.run(true);
        assertThat(with.isGood()).as(describe(with)).isTrue();
    }

    /** S3 misses its goal because of the writes that the limit allows: a read cannot interrupt them. */
    @Tag("full")
    @Test
    void requestsAboveALimitDoNotSlowOtherClients() {
        String p99 = "p99 of the others during";
        double withinLimit = OverloadStorms.limitedClient(false, 0.99).figure(p99);
        assertThat(StormScenario.S3.run(true).figure(p99)).isLessThan(1.2 * withinLimit);
    }

    /** More writes in the log make a slow disk faster, so the limit for them must not fall. */
    @ParameterizedTest
    @ValueSource(longs = {200_000, 2_000_000, 10_000_000})
    @Tag("full")
    void r84_theLimitForWritesDoesNotReduceTheThroughput(long fsyncNanos) {
        double without = OverloadStorms.writeCapacity(new Storm(1, false, fsyncNanos));
        assertThat(OverloadStorms.writeCapacity(new Storm(1, true, fsyncNanos))).isGreaterThan(0.98 * without);
    }

    @Test
    @Tag("full")
    void r85_aQueueIsGoneOneSecondAfterTheLoadHasFallen() {
        assertThat(OverloadStorms.recovery()).isLessThan(50);
    }

    @Tag("full")
    @Test
    void r85_aQueueIsFoundWithin200Milliseconds() {
        assertThat(OverloadStorms.detection()).isLessThanOrEqualTo(200);
    }

    @Test
    void theCommandNamesTheScenariosAndRefusesOthers() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        assertThat(StormCommand.run(List.of("--help"), print)).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("S1 ", "S12 ", StormScenario.S7.title());
        assertThat(StormCommand.run(List.of("s99"), print)).isEqualTo(2);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("no scenario \"s99\"");
        assertThat(StormCommand.run(List.of("--seeds", "0"), print)).isEqualTo(2);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("wrong option \"--seeds\"");
    }
}
