package synod.kernel;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The line that a {@link Note} has in the operator's log. The text is built only if the line is written.
 *
 * @param template the text, with <code>{}</code> in the place of each argument
 * @param limit the limit for repetitions; null if each line is written
 */
public record LogLine(
        Level level,
        String template,
        List<Object> arguments,
        @Nullable Limit limit) {
    /** The line of a note that is not logged. */
    public static final LogLine NONE = new LogLine(Level.OFF, "", List.of(), null);

    private static final int USUAL_SECONDS = 10;

    /** The importance of a line. */
    public enum Level {
        /** The line is never written. */
        OFF,
        /** The line helps developers. */
        DEBUG,
        /** The operator need not act. */
        INFO,
        /** The operator may have to act. */
        WARN,
        /** The operator must act. */
        ERROR
    }

    /**
     * At most one line per subject and interval.
     *
     * @param subject distinguishes the lines of one class of notes
     * @param seconds the interval; equal for all notes of one class
     * @param isCounted true if the next line states the number of omitted ones
     */
    public record Limit(String subject, int seconds, boolean isCounted) {}

    /** Returns a line for developers. */
    public static LogLine debug(String template, Object... arguments) {
        return of(Level.DEBUG, template, arguments);
    }

    /** Returns a line that needs no action. */
    public static LogLine info(String template, Object... arguments) {
        return of(Level.INFO, template, arguments);
    }

    /** Returns a line that may need an action. */
    public static LogLine warn(String template, Object... arguments) {
        return of(Level.WARN, template, arguments);
    }

    /** Returns a line that needs an action. */
    public static LogLine error(String template, Object... arguments) {
        return of(Level.ERROR, template, arguments);
    }

    /** Returns a line without a limit. */
    public static LogLine of(Level level, String template, Object... arguments) {
        return new LogLine(level, template, List.of(arguments), null);
    }

    /** Returns this line with a limit of one in ten seconds. */
    public LogLine limited() {
        return limitedPer("");
    }

    /** Returns this line with a limit of one per subject in ten seconds. */
    public LogLine limitedPer(String subject) {
        return limitedBy(new Limit(subject, USUAL_SECONDS, false));
    }

    /** Returns this line with another limit. */
    public LogLine limitedBy(Limit other) {
        return new LogLine(level, template, arguments, other);
    }

    /** Returns the template with the arguments in their places. */
    public String text() {
        StringBuilder text = new StringBuilder();
        int from = 0;
        for (Object argument : arguments) {
            int at = template.indexOf("{}", from);
            if (at < 0) {
                break;
            }
            text.append(template, from, at).append(argument);
            from = at + 2;
        }
        return text.append(template, from, template.length()).toString();
    }
}
