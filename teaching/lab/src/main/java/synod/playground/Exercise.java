package synod.playground;

import java.util.ArrayList;
import java.util.List;

/**
 * A challenge, a tour or a start for free play. Its file is a scenario of the lab with further lines, which {@code
 * docs/internals/scenarios.md} describes.
 *
 * @param name the name in links
 * @param kind {@code challenge}, {@code tour} or {@code free}
 * @param teaser one or two sentences for the list of exercises
 * @param goals the conditions that must all be true at one moment
 * @param misses the conditions after which the goals cannot be reached
 * @param without the verbs of the moves that the page does not offer
 * @param lesson the explanation after success
 * @param solution moves that reach the goals; {@code play} stands for the button Play
 * @param next the exercise after a tour, as {@code NAME: LABEL}
 * @param scenario the text of the scenario that leads to the start
 */
public record Exercise(
        String name,
        String kind,
        String teaser,
        List<Condition> goals,
        List<Condition> misses,
        List<String> without,
        List<String> hints,
        String lesson,
        List<String> solution,
        String next,
        String scenario) {
    private static final List<String> VERBS =
            List.of("kind", "teaser", "goal", "miss", "without", "hint", "lesson", "solution", "next");

    /** An expectation of the lab, with its text for people. */
    public record Condition(String expectation, String label) {
        private static Condition parse(String text) {
            int colon = text.indexOf(": ");
            if (colon < 0) {
                throw new IllegalArgumentException("expected \"EXPECTATION: LABEL\", found \"" + text + "\"");
            }
            return new Condition(text.substring(0, colon), text.substring(colon + 2));
        }

        private String json() {
            return new JsonBuilder()
                    .text("expectation", expectation)
                    .text("label", label)
                    .json();
        }
    }

    static Exercise parse(String name, String text) {
        List<String> lines = text.lines().toList();
        List<String> scenario = new ArrayList<>(lines);
        scenario.removeIf(line -> VERBS.contains(line.split(" ", 2)[0]));
        return new Exercise(
                name,
                String.join(" ", values(lines, "kind")),
                String.join(" ", values(lines, "teaser")),
                values(lines, "goal").stream().map(Condition::parse).toList(),
                values(lines, "miss").stream().map(Condition::parse).toList(),
                values(lines, "without"),
                values(lines, "hint"),
                String.join(" ", values(lines, "lesson")),
                values(lines, "solution").stream()
                        .flatMap(moves -> List.of(moves.split("; ", -1)).stream())
                        .toList(),
                String.join(" ", values(lines, "next")),
                String.join("\n", scenario) + "\n");
    }

    private static List<String> values(List<String> lines, String verb) {
        return lines.stream()
                .filter(line -> line.startsWith(verb + " "))
                .map(line -> line.substring(verb.length()).strip())
                .toList();
    }

    /** Returns the argument of the request {@code open} for a scenario, with the goals and then the misses as conditions. */
    public String opening(String text) {
        StringBuilder first = new StringBuilder("0");
        goals.forEach(goal -> first.append(';').append(goal.expectation()));
        misses.forEach(miss -> first.append(';').append(miss.expectation()));
        return first + "\n" + text;
    }

    String json(String title) {
        return new JsonBuilder()
                .text("name", name)
                .text("title", title)
                .text("kind", kind)
                .list("goals", goals, Condition::json)
                .list("misses", misses, Condition::json)
                .texts("without", without)
                .texts("hints", hints)
                .text("lesson", lesson)
                .text("next", next)
                .text("scenario", scenario)
                .json();
    }
}
