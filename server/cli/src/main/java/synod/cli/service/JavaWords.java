package synod.cli.service;

import java.util.ArrayList;
import java.util.List;

/** Reads the options of Java from a variable or an argument file. */
public final class JavaWords {
    private JavaWords() {}

    /**
     * Splits a text at white space outside of quotes, as Java does.
     *
     * @param isArgumentFile true if the text can also have comments, and escape sequences in quotes
     */
    public static List<String> split(String text, boolean isArgumentFile) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        char quote = 0;
        int next = 0;
        while (next < text.length()) {
            char c = text.charAt(next++);
            if (quote != 0 && c == '\\' && isArgumentFile && next < text.length()) {
                next = unescape(text, next, word);
            } else if (quote != 0 && c == quote) {
                quote = 0;
            } else if (quote != 0) {
                word.append(c);
            } else if (c == '"' || c == '\'') {
                quote = c;
            } else if (c == '#' && isArgumentFile) {
                int end = text.indexOf('\n', next);
                next = end < 0 ? text.length() : end;
            } else if (Character.isWhitespace(c)) {
                words.add(word.toString());
                word.setLength(0);
            } else {
                word.append(c);
            }
        }
        words.add(word.toString());
        words.removeIf(String::isEmpty);
        return words;
    }

    /** Appends the character after a backslash, and returns the next position. At the end of a line, it joins two lines. */
    private static int unescape(String text, int at, StringBuilder word) {
        char c = text.charAt(at);
        if (c != '\n' && c != '\r') {
            int known = "nrtf".indexOf(c);
            word.append(known < 0 ? c : "\n\r\t\f".charAt(known));
            return at + 1;
        }
        int next = at;
        while (next < text.length() && Character.isWhitespace(text.charAt(next))) {
            next++;
        }
        return next;
    }
}
