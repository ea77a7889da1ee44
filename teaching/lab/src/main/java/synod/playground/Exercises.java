package synod.playground;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import synod.lab.Library;
import synod.lab.play.Scenario;

/** The included exercises, and the other texts that the page of the playground needs. */
public final class Exercises {
    /** The order of the site: the tours, the challenges from easy to hard, and free play. */
    private static final List<String> NAMES = List.of(
            "one-server",
            "three-servers",
            "tour",
            "first-value",
            "secret-choice",
            "overrule",
            "two-leaders",
            "zab-truncate",
            "block-2pc",
            "split-3pc",
            "paxos-commit-holds",
            "late-write",
            "split-paxos",
            "paxos",
            "multipaxos",
            "zab",
            "chubby",
            "2pc",
            "3pc-textbook",
            "3pc-skeen",
            "3pc-quorum",
            "3pc-e3pc",
            "paxos-commit");

    private Exercises() {}

    /** Returns all exercises. */
    public static List<Exercise> all() {
        return NAMES.stream()
                .map(name -> Exercise.parse(name, resource("exercises/" + name + ".play")))
                .toList();
    }

    /** Returns the exercises of one kind. */
    public static List<Exercise> ofKind(String kind) {
        return all().stream().filter(each -> each.kind().equals(kind)).toList();
    }

    /** Returns the script with all exercises, the scenarios of the lab, and the explanations of the messages. */
    public static String script() {
        List<String> messages = resource("messages.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
        JsonBuilder library = new JsonBuilder()
                .list(
                        "exercises",
                        all(),
                        each -> each.json(Scenario.parse(each.scenario()).title()))
                .list(
                        "scenarios",
                        Library.names(),
                        name -> new JsonBuilder()
                                .text("name", name)
                                .text("scenario", String.valueOf(Library.text(name)))
                                .json())
                .texts("messages", messages);
        return "const synodLibrary = " + library.json() + ";\n";
    }

    /** Returns a text file below the package of this class. */
    public static String resource(String name) {
        try (InputStream stream = Exercises.class.getResourceAsStream(name)) {
            if (stream == null) {
                throw new IllegalStateException(name + " is missing");
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
