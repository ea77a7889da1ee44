package synod.cli.client;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words, which are separated by spaces or tabs. Single quotes preserve all characters. In double quotes, a
 * backslash escapes a quote or a backslash. Outside quotes, it escapes any character. A {@code #} at the start of a word
 * starts a comment.
 */
public final class Tokenizer {
    private final String line;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean isInWord;
    private int at;

    private Tokenizer(String line) {
        this.line = line;
    }

    /** @throws UsageException if a closing quote is missing */
    public static List<String> of(String line) {
        Tokenizer parser = new Tokenizer(line);
        parser.parse();
        return parser.words;
    }

    private void parse() {
        while (at < line.length()) {
            char c = line.charAt(at++);
            if (c == '#' && !isInWord) {
                break;
            }
            switch (c) {
                case ' ', '\t' -> end();
                case '\'', '"' -> quoted(c);
                case '\\' -> {
                    isInWord = true;
                    word.append(at < line.length() ? line.charAt(at++) : '\\');
                }
                default -> {
                    isInWord = true;
                    word.append(c);
                }
            }
        }
        end();
    }

    private void quoted(char quote) {
        isInWord = true;
        while (at < line.length()) {
            char c = line.charAt(at++);
            if (c == quote) {
                return;
            }
            boolean isEscape = c == '\\' && quote == '"' && at < line.length() && "\"\\".indexOf(line.charAt(at)) >= 0;
            word.append(isEscape ? line.charAt(at++) : c);
        }
        throw new UsageException("missing closing quote " + quote);
    }

    private void end() {
        if (isInWord) {
            words.add(word.toString());
            word.setLength(0);
            isInWord = false;
        }
    }
}
