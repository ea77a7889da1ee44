package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Parsed scenario: a header with the protocol and the processes, and the actions. {@code docs/internals/scenarios.md} describes the format.
 *
 * @param title the title, in one line
 * @param protocol the protocol
 * @param about the description, in paragraphs
 * @param nodes the unique names of the processes
 * @param settings the other lines of the header, which only some protocols have
 * @param lines the actions and expectations
 */
public record Scenario(
        String title,
        PlayableProtocol protocol,
        List<String> about,
        List<String> nodes,
        List<Line> settings,
        List<Line> lines) {
    /** Maximum number of processes, so that a picture stays readable. */
    public static final int MAX_NODES = 9;

    private static final List<String> HEADER = List.of(
            "title",
            "protocol",
            "text",
            "nodes",
            "vote",
            "acceptors",
            "participants",
            "proposers",
            "learners",
            "distinguished",
            "draft",
            "direct",
            "durability",
            "clients",
            "resource",
            "mirror");

    /** Copies the lists. */
    public Scenario {
        about = List.copyOf(about);
        nodes = List.copyOf(nodes);
        settings = List.copyOf(settings);
        lines = List.copyOf(lines);
    }

    /**
     * One line of a scenario.
     *
     * @param number the line number, from 1
     * @param words the words of the line; at least one
     */
    public record Line(int number, List<String> words) {
        /** Copies the list. */
        public Line {
            words = List.copyOf(words);
        }

        /** Returns the first word. */
        public String verb() {
            return words.get(0);
        }

        /** Returns the words after the first one. */
        public List<String> rest() {
            return words.subList(1, words.size());
        }

        /** Returns an exception about an error in this line. */
        public ScenarioException wrong(String message) {
            return new ScenarioException(number, message);
        }

        /** Returns the whole line. */
        public String text() {
            return String.join(" ", words);
        }
    }

    /** Returns the same scenario with another protocol. */
    public Scenario with(PlayableProtocol other) {
        return new Scenario(title, other, about, nodes, settings, lines);
    }

    /**
     * Parses a scenario.
     *
     * @throws ScenarioException if the text has an error
     */
    public static Scenario parse(String text) {
        String title = "A scenario";
        PlayableProtocol protocol = null;
        List<String> about = new ArrayList<>();
        List<String> nodes = List.of();
        List<Line> settings = new ArrayList<>();
        List<Line> lines = new ArrayList<>();
        int number = 0;
        for (String raw : text.split("\n", -1)) {
            number++;
            Line line = line(number, raw);
            if (line == null) {
                continue;
            }
            String rest = String.join(" ", line.rest());
            if (HEADER.contains(line.verb()) && !lines.isEmpty()) {
                throw line.wrong("\"" + line.verb() + "\" belongs to the header, before the first action");
            }
            switch (line.verb()) {
                case "title" -> title = needed(line, rest, "a title");
                case "text" -> about.add(needed(line, rest, "a paragraph"));
                case "protocol" -> protocol = PlayableProtocol.of(line);
                case "nodes" -> nodes = nodes(line);
                default -> (HEADER.contains(line.verb()) ? settings : lines).add(line);
            }
        }
        if (protocol == null) {
            throw new ScenarioException(
                    0, "expected a line \"protocol\" with one of " + String.join(", ", PlayableProtocol.words()));
        }
        if (nodes.isEmpty()) {
            throw new ScenarioException(0, "expected a line \"nodes\" with the names of the processes");
        }
        return new Scenario(title, protocol, about, nodes, settings, lines);
    }

    private static @Nullable Line line(int number, String raw) {
        int comment = raw.indexOf('#');
        String bare = (comment < 0 ? raw : raw.substring(0, comment)).strip();
        return bare.isEmpty() ? null : new Line(number, List.of(bare.split("\\s+")));
    }

    private static String needed(Line line, String rest, String what) {
        if (rest.isEmpty()) {
            throw line.wrong("expected " + what + " after \"" + line.verb() + "\"");
        }
        return rest;
    }

    private static List<String> nodes(Line line) {
        List<String> names = line.rest();
        if (names.isEmpty() || names.size() > MAX_NODES) {
            throw line.wrong("expected 1 to " + MAX_NODES + " names, found " + names.size());
        }
        for (String name : names) {
            if (!name.matches("[A-Za-z][A-Za-z0-9_-]{0,11}")) {
                throw line.wrong("\"" + name
                        + "\" is not a valid name: expected a letter, then at most 11 letters, digits, - or _");
            }
            if (ScenarioRunner.WORDS.contains(name.toLowerCase(Locale.ROOT))) {
                throw line.wrong("\"" + name + "\" is a reserved word: choose another name");
            }
        }
        if (new TreeSet<>(names).size() < names.size()) {
            throw line.wrong("duplicate name in " + names);
        }
        return names;
    }
}
