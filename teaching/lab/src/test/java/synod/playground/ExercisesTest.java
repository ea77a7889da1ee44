package synod.playground;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.lab.Lab;
import synod.lab.Library;
import synod.lab.play.LiveRun;
import synod.lab.play.Moment;
import synod.lab.play.Moment.Countdown;
import synod.lab.play.Moment.LogCell;
import synod.lab.play.Moment.Move;
import synod.lab.play.Moment.Party;
import synod.lab.play.Scenario;
import synod.lab.trace.Trace.Check;
import synod.lab.trace.Trace.Finding;

/** Plays the exercises on the JVM. */
class ExercisesTest {
    private static final int MAX_PLAY = 300;
    private static final int WALKS = Integer.getInteger("synod.seeds", 100) / 25;

    static Stream<String> challenges() {
        return Exercises.ofKind("challenge").stream().map(Exercise::name);
    }

    static Stream<String> free() {
        return Exercises.ofKind("free").stream().map(Exercise::name);
    }

    private static Exercise exercise(String name) {
        return Exercises.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static LiveRun open(Exercise exercise) {
        List<String> conditions = Stream.concat(exercise.goals().stream(), exercise.misses().stream())
                .map(Exercise.Condition::expectation)
                .toList();
        return open(exercise.scenario(), conditions);
    }

    private static LiveRun open(String text, List<String> conditions) {
        Scenario scenario = Scenario.parse(text);
        return new LiveRun(scenario, 0, conditions);
    }

    private static Moment last(LiveRun run) {
        return run.moment(run.size() - 1);
    }

    private static boolean isWon(Exercise exercise, Moment moment) {
        return !moment.conditions().subList(0, exercise.goals().size()).contains(false);
    }

    private static List<String> offered(Exercise exercise, Moment moment) {
        List<Move> moves = new ArrayList<>();
        moment.processes().forEach(party -> moves.addAll(party.moves()));
        moment.messages().forEach(message -> moves.addAll(message.moves()));
        return Stream.concat(moves.stream().map(Move::line), Stream.of("run 1s"))
                .filter(line -> !exercise.without().contains(line.split(" ", 2)[0]))
                .toList();
    }

    private static void play(Exercise exercise, LiveRun run) {
        int steps = 0;
        while (steps < MAX_PLAY && !isWon(exercise, last(run)) && run.step()) {
            steps++;
        }
    }

    @ParameterizedTest
    @MethodSource("challenges")
    void theSolutionUsesOfferedMovesAndWinsWithTheLastOne(String name) {
        Exercise exercise = exercise(name);
        LiveRun run = open(exercise);
        for (String line : exercise.solution()) {
            assertThat(isWon(exercise, last(run))).as("won before %s", line).isFalse();
            if (line.equals("play")) {
                play(exercise, run);
            } else {
                assertThat(offered(exercise, last(run))).contains(line);
                run.move(line);
            }
            List<Boolean> conditions = last(run).conditions();
            assertThat(conditions.subList(exercise.goals().size(), conditions.size()))
                    .doesNotContain(true);
        }
        assertThat(isWon(exercise, last(run))).as(run.source(run.size() - 1)).isTrue();
        assertThat(exercise.hints()).hasSizeGreaterThan(1);
        assertThat(exercise.lesson()).isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("challenges")
    void playAloneDoesNotWin(String name) {
        Exercise exercise = exercise(name);
        LiveRun run = open(exercise);
        play(exercise, run);
        assertThat(isWon(exercise, last(run))).isFalse();
    }

    @Test
    void paxosDoesNotDisagreeIfTheSameDiskIsHonest() {
        Exercise exercise = exercise("split-paxos");
        LiveRun run = open(exercise);
        for (String line : exercise.solution()) {
            if (line.equals("play")) {
                play(exercise, run);
            } else if (!line.endsWith("lying")) {
                run.move(line);
            }
        }
        assertThat(last(run).facts()).containsExactly("X is chosen.");
    }

    @Test
    void theTourEndsAsItsTextSaysAndTakesTwoMinutes() {
        Scenario tour = Scenario.parse(exercise("tour").scenario());
        assertThat(Lab.play(tour, null, 0).isAsExpected()).isTrue();
        int words = tour.lines().stream()
                .filter(line -> line.verb().equals("note"))
                .mapToInt(line -> line.rest().size())
                .sum();
        assertThat(words).as("words to read").isLessThan(400);
    }

    @Test
    void eachTourLeadsToAnExercise() {
        assertThat(Exercises.ofKind("tour"))
                .map(tour -> exercise(tour.next().split(": ", 2)[0]).name())
                .containsExactly("three-servers", "tour", "split-paxos");
    }

    @ParameterizedTest
    @ValueSource(strings = {"one-server", "three-servers"})
    void theFirstTourHasOneShortSentenceForEachPart(String name) {
        Scenario tour = Scenario.parse(exercise(name).scenario());
        assertThat(Lab.play(tour, null, 0).checks()).isNotEmpty().allMatch(Check::holds);
        assertThat(tour.lines()).filteredOn(line -> line.verb().equals("note")).allSatisfy(line -> {
            assertThat(line.rest()).hasSizeLessThan(21);
            assertThat(line.text()).containsOnlyOnce(".").doesNotContain("ballot");
        });
    }

    @Test
    void theTimerOfAFollowerRunsDownWithoutHeartbeats() {
        LiveRun run = open("protocol multipaxos\nnodes A B C\nrun 1s\npause A\nrun 20ms\n", List.of());
        Countdown before = Objects.requireNonNull(last(run).processes().get(1).timer());
        run.move("run 100ms");
        assertThat(last(run).processes().get(1).timer())
                .isEqualTo(new Countdown(before.leftMillis() - 100, before.wholeMillis()));
        run.move("crash B");
        assertThat(last(run).processes().get(1).timer()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"multipaxos, A", "zab, C"})
    void aWriteIsStoredInOneLogAndThenAppliedInAll(String protocol, String leader) {
        LiveRun run = open("protocol " + protocol + "\nnodes A B C\nrun 1s\npropose " + leader + " x=1\n", List.of());
        assertThat(last(run).processes()).flatMap(Party::log).containsOnlyOnce(new LogCell("x=1", false));
        run.move("run 100ms");
        assertThat(last(run).processes())
                .allSatisfy(party -> assertThat(party.log()).endsWith(new LogCell("x=1", true)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab-sync-trunc", "zab-sync-snap", "multipaxos-catch-up"})
    void theLogsAreEqualAfterARepair(String name) {
        LiveRun run = open(Library.text(name) + "run 100ms\n", List.of());
        assertThat(last(run).processes().stream().map(Party::log).distinct()).hasSize(1);
    }

    /** Each offered move can be played, the saved scenario repeats the run, and only a lying disk breaks a safe protocol. */
    @ParameterizedTest
    @MethodSource("free")
    @Tag("full")
    void randomMovesCanBePlayedAndSaved(String name) {
        Exercise exercise = exercise(name);
        for (int seed = 1; seed <= WALKS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            boolean mayLie = seed % 4 == 0;
            LiveRun run = open(exercise);
            for (int moves = 0; moves < 60; moves++) {
                List<String> lines = offered(exercise, last(run)).stream()
                        .filter(line -> mayLie || !line.endsWith("lying"))
                        .toList();
                for (int steps = random.nextInt(4); steps > 0 && moves % 2 == 0; steps--) {
                    run.step();
                }
                if (moves % 2 == 1) {
                    String line = lines.get(random.nextInt(lines.size()));
                    try {
                        run.move(line);
                    } catch (RuntimeException e) {
                        throw new AssertionError(run.source(run.size() - 1) + line, e);
                    }
                } else if (random.nextInt(15) == 0) {
                    run.backTo(Math.max(0, run.size() - 1 - random.nextInt(5)));
                }
            }
            String source = run.source(run.size() - 1);
            LiveRun again = open(source, List.of());
            for (int index = 0; index < run.size(); index++) {
                assertThat(again.moment(index)).as("%d of %s", index, source).isEqualTo(run.moment(index));
            }
            if (!mayLie && !List.of("3pc-textbook", "3pc-skeen").contains(name)) {
                assertThat(last(run).verdicts()).as(source).noneMatch(rule -> rule.finding() == Finding.BROKEN);
            }
        }
    }
}
