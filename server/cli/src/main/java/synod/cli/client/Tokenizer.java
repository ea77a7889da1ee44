package synod.cli.client;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Splits a line into words, which are separated by spaces or tabs. Single quotes preserve all characters. In double quotes, a
 * backslash escapes a quote or a backslash. Outside quotes, it escapes any character. A {@code #} at the start of a word
 * starts a comment. The warnings about a line never repeat its text, which can contain a password.
 */
public final class Tokenizer {
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_{(]");

    /** The start of a word such as {@code --file='a b'}, whose value begins at the quote. */
    private static final Pattern OPTION = Pattern.compile("--[a-z-]+=");

    private final String line;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean isInWord;
    private int at;

    private Tokenizer(String line) {
        this.line = line;
    }

    /** Splits a line without warnings. */
    public static List<String> of(String line) {
        return of(line, warning -> {});
    }

    /**
     * @param warnings receives a sentence for each part of the line that probably means something else
     * @throws UsageException if a closing quote is missing, or if the line is meant to continue
     */
    public static List<String> of(String line, Consumer<String> warnings) {
        Tokenizer parser = new Tokenizer(line);
        parser.parse();
        parser.warnings.forEach(warnings);
        return parser.words;
    }

    private void parse() {
        while (at < line.length()) {
            char c = line.charAt(at++);
            if (c == '#' && !isInWord) {
                if (!words.isEmpty() && at < line.length() && !Character.isWhitespace(line.charAt(at))) {
                    warnings.add("# starts a comment, so the rest of the line is ignored. Put a value in single quotes,"
                            + " as in '#ff0000', or a space after the # of a comment");
                }
                break;
            }
            switch (c) {
                case ' ', '\t' -> end();
                case '\'', '"' -> quoted(c);
                case '\\' -> escaped();
                default -> plain(c);
            }
        }
        end();
    }

    private void checkVariable(char c) {
        if (c == '$' && VARIABLE.matcher(line).region(at, line.length()).lookingAt()) {
            warnings.add("$ is an ordinary character, because there are no variables. Put the value in single quotes"
                    + " if you mean that");
        }
    }

    private void plain(char c) {
        checkVariable(c);
        isInWord = true;
        word.append(c);
    }

    private void escaped() {
        boolean isLast = line.substring(at).isBlank();
        if (isLast && !isInWord) {
            throw new UsageException("a backslash does not continue a line: write the command on one line."
                    + " For a backslash as a value, write '\\'");
        }
        if (isLast) {
            warnings.add("a backslash does not continue a line. Put the value in single quotes if it ends here");
        } else if (Character.isLetterOrDigit(line.charAt(at))) {
            warnings.add("a backslash outside quotes is removed, and \\n is no line break. To keep it, put the value in"
                    + " single quotes");
        }
        isInWord = true;
        word.append(at < line.length() ? line.charAt(at++) : '\\');
    }

    private void quoted(char quote) {
        boolean beginsInWord = isInWord && !OPTION.matcher(word).matches();
        isInWord = true;
        while (at < line.length()) {
            char c = line.charAt(at++);
            if (c == quote) {
                if (beginsInWord || (at < line.length() && " \t".indexOf(line.charAt(at)) < 0)) {
                    warnings.add("the quotes inside a value are removed. Put the whole value in the other kind of"
                            + " quotes, as in '{\"a\":1}' or \"it's\"");
                }
                return;
            }
            if (quote == '"') {
                checkVariable(c);
            }
            boolean isBackslash = c == '\\' && quote == '"' && at < line.length();
            if (isBackslash && line.charAt(at) == 'n') {
                warnings.add("\\n stays a backslash and an n. Use --file for a value with line breaks, or single quotes"
                        + " if you mean these two characters");
            }
            word.append(isBackslash && "\"\\".indexOf(line.charAt(at)) >= 0 ? line.charAt(at++) : c);
        }
        throw new UsageException("missing closing quote " + quote + "; a value cannot continue on the next line");
    }

    private void end() {
        if (isInWord) {
            words.add(word.toString());
            word.setLength(0);
            isInWord = false;
        }
    }
}
