package synod.lab.play;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.lab.play.ProtocolRun.Flight;
import synod.lab.play.Scenario.Line;

/**
 * Filter for the messages that a line names.
 *
 * @param max the maximum number of messages
 * @param kinds their kinds; empty for all
 * @param number the number of the only message, or {@link #ANY_NUMBER}
 */
record MessageChoice(int max, List<String> kinds, List<Integer> from, List<Integer> to, long number) {
    private static final long ANY_NUMBER = 0;
    private static final long NO_NUMBER = -1;

    boolean has(Flight flight) {
        return (kinds.isEmpty() || kinds.contains(flight.name()))
                && (from.isEmpty() || from.contains(flight.from()))
                && (to.isEmpty() || to.contains(flight.to()))
                && (number == ANY_NUMBER || number == flight.number());
    }

    /**
     * Parses {@code [N] KIND|all [from A B] [to C D] [nth K]}.
     *
     * @param isLenient true to return null if this protocol has no such messages
     */
    static @Nullable MessageChoice parse(Line line, ProtocolRun run, boolean isLenient) {
        List<String> words = line.rest();
        int at = 0;
        int max = ScenarioRunner.MAX_STEPS;
        if (at < words.size() && isCount(words.get(at))) {
            max = Integer.parseInt(words.get(at));
            at++;
        }
        if (at == words.size()) {
            throw line.wrong("expected \"all\" or one of " + String.join(", ", run.kinds()));
        }
        String kind = words.get(at);
        at++;
        if (!kind.equals("all") && run.kindsNamed(kind).isEmpty()) {
            if (isLenient) {
                return null;
            }
            throw line.wrong(
                    "expected \"all\" or one of " + String.join(", ", run.kinds()) + ", found \"" + kind + "\"");
        }
        int end = words.contains("nth") ? words.indexOf("nth") : words.size();
        List<Integer> from = new ArrayList<>();
        List<Integer> to = new ArrayList<>();
        List<Integer> into = null;
        for (String word : words.subList(at, end)) {
            if (word.equals("from") || word.equals("to")) {
                into = word.equals("from") ? from : to;
            } else if (into == null) {
                throw line.wrong("expected \"from\" or \"to\", found \"" + word + "\"");
            } else {
                into.add(run.node(line, word));
            }
        }
        MessageChoice all = new MessageChoice(max, run.kindsNamed(kind), from, to, ANY_NUMBER);
        return end == words.size() ? all : all.nth(line, words.subList(end + 1, words.size()), run);
    }

    private MessageChoice nth(Line line, List<String> words, ProtocolRun run) {
        if (words.size() != 1 || !isCount(words.get(0)) || Integer.parseInt(words.get(0)) == 0) {
            throw line.wrong("expected one number from 1 after \"nth\", at the end of the line");
        }
        int place = Integer.parseInt(words.get(0));
        List<Flight> matching = run.inTransit().stream().filter(this::has).toList();
        return new MessageChoice(
                1,
                kinds,
                from,
                to,
                place > matching.size() ? NO_NUMBER : matching.get(place - 1).number());
    }

    static boolean isCount(String word) {
        return word.matches("\\d{1,4}");
    }

    /** Returns the words that name exactly this message among those in transit. */
    static String words(Flight flight, ProtocolRun run) {
        List<String> kinds = run.kindsNamed(flight.name());
        MessageChoice same = new MessageChoice(1, kinds, List.of(flight.from()), List.of(flight.to()), ANY_NUMBER);
        List<Flight> matching = run.inTransit();
        matching.removeIf(other -> !same.has(other));
        return (kinds.isEmpty() ? "all" : flight.name()) + " from " + run.names.get(flight.from()) + " to "
                + run.names.get(flight.to()) + (matching.size() == 1 ? "" : " nth " + (matching.indexOf(flight) + 1));
    }
}
