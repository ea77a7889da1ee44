package synod.it.routines;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.testkit.Product;

/**
 * One step of a routine.
 *
 * @param only the product that runs this step; null for both
 * @param words the words after the verb
 */
record Step(String text, @Nullable Product only, Verb verb, List<String> words) {
    /** The kinds of steps, with their minimum number of words. The head of the table explains them. */
    enum Verb {
        SETTINGS(1),
        HOSTS(1),
        CONFIG(2),
        JAVA(1),
        USE(1),
        START(1),
        STOP(1),
        KILL(1),
        PAUSE(1),
        RESUME(1),
        WIPE(1),
        COPY(1),
        RESTORE(1),
        RUN(2),
        ADDRESS(2),
        RESOLVE(2),
        DNS(1),
        CUT(1),
        RECONFIG(3),
        WAIT(2),
        WRITE(1),
        FILL(2),
        CHURN(2),
        LOGS(2),
        REFUSES(2),
        NEEDS_KEY(1),
        EACH(2);

        private final int minimumWords;

        Verb(int minimumWords) {
            this.minimumWords = minimumWords;
        }
    }

    static Step parse(String text) {
        List<String> words = new ArrayList<>(List.of(text.strip().split(" +", -1)));
        Product only = words.get(0).endsWith(":")
                ? Product.valueOf(constant(words.remove(0).replace(":", "")))
                : null;
        Verb verb = Verb.valueOf(constant(words.remove(0)));
        if (words.size() < verb.minimumWords) {
            throw new IllegalArgumentException("too few words in: " + text);
        }
        return new Step(text.strip(), only, verb, List.copyOf(words));
    }

    /** Returns the numbers of a list such as {@code 3,1-2}, in its order. */
    static List<Integer> numbers(String list) {
        List<Integer> numbers = new ArrayList<>();
        for (String range : list.split(",", -1)) {
            String[] ends = range.split("-", 2);
            for (int n = Integer.parseInt(ends[0]); n <= Integer.parseInt(ends[ends.length - 1]); n++) {
                numbers.add(n);
            }
        }
        return numbers;
    }

    private static String constant(String word) {
        return word.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    String word(int index) {
        return words.get(index);
    }

    List<String> wordsFrom(int index) {
        return words.subList(index, words.size());
    }

    String textFrom(int index) {
        return String.join(" ", wordsFrom(index));
    }

    /** Returns the steps of {@code each} for one machine. */
    List<Step> stepsFor(int number) {
        List<Step> steps = new ArrayList<>();
        for (String part : textFrom(1).replace("%", Integer.toString(number)).split(";", -1)) {
            steps.add(parse(part));
        }
        return steps;
    }
}
