package synod.cli.restore;

import java.time.DateTimeException;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;

/**
 * A point in the history, as a person types it.
 *
 * @param argument the value for the server: a zxid, or milliseconds since 1970
 */
record Moment(String argument) {
    private static final Pattern ZXID = Pattern.compile("0x[0-7]?[0-9a-f]{1,15}");

    /** Reads a zxid or a {@link #time}. */
    static Moment parse(String option, String typed, ZonedDateTime now) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        if (ZXID.matcher(text).matches()) {
            return new Moment(text);
        }
        long millis = time(option, typed, now, ", or a zxid such as 0x10000002a");
        if (millis > now.toInstant().toEpochMilli()) {
            String hint = text.matches("[0-9]+")
                    ? "A plain number is a time since 1970, and a zxid begins with 0x"
                    : "Times without an offset are in the zone " + now.getZone();
            throw new UsageException(option + " " + typed + " is in the future. " + hint);
        }
        return new Moment(Long.toString(millis));
    }

    /** Reads the zxid or the {@link PlanCode} of a preview. */
    static long seen(String typed) {
        if (!ZXID.matcher(typed).matches()) {
            throw new UsageException("--seen needs the value that the preview prints, such as 0x10000002a");
        }
        return Long.decode(typed);
    }

    /** Reads a time ago, or a {@link TypedTime}. Returns milliseconds since 1970. */
    static long time(String option, String typed, ZonedDateTime now) {
        return time(option, typed, now, "");
    }

    private static long time(String option, String typed, ZonedDateTime now, String otherForms) {
        OptionalLong ago = Durations.millis(typed.strip()
                .toLowerCase(Locale.ROOT)
                .replaceFirst("ago$", "")
                .replaceAll("(second|sec)s?", "s")
                .replaceAll("(minute|min)s?", "m")
                .replaceAll("hours?", "h")
                .replaceAll("days?", "d")
                .replace(" ", ""));
        try {
            return Math.max(
                    0,
                    ago.isPresent()
                            ? now.toInstant().toEpochMilli() - ago.getAsLong()
                            : TypedTime.parse(typed.strip(), now).toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            throw new UsageException(option + " needs a time such as '10 minutes ago', 14:05 or '2030-01-31 14:05:30'"
                    + otherForms + ", not '" + typed + "'");
        }
    }

    /** Returns the time in milliseconds since 1970; empty for a zxid. */
    OptionalLong millis() {
        return argument.startsWith("0x") ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(argument));
    }
}
