package synod.cli.restore;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import synod.cli.client.Durations;
import synod.cli.client.UsageException;
import synod.cli.output.JsonText;

/**
 * A point in the history, as a person types it.
 *
 * @param argument the value of {@code at} for the server: a zxid, or milliseconds since 1970
 */
record Moment(String argument) {
    private static final Pattern ZXID = Pattern.compile("0x[0-7]?[0-9a-f]{1,15}");

    /** Reads a zxid, a time ago, a time of the last 24 hours, or a date with a time. */
    static Moment parse(String typed, ZonedDateTime now) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        if (ZXID.matcher(text).matches()) {
            return new Moment(text);
        }
        OptionalLong ago = Durations.millis(text.replaceFirst("ago$", "")
                .replaceAll("(second|sec)s?", "s")
                .replaceAll("(minute|min)s?", "m")
                .replaceAll("hours?", "h")
                .replaceAll("days?", "d")
                .replace(" ", ""));
        long nowMillis = now.toInstant().toEpochMilli();
        long millis = ago.isPresent() ? nowMillis - ago.getAsLong() : time(typed.strip(), now);
        if (millis > nowMillis) {
            throw new UsageException(
                    "--at " + typed + " is in the future. Times without an offset are in the zone " + now.getZone());
        }
        return new Moment(Long.toString(Math.max(0, millis)));
    }

    /** Returns the moment just before the transaction with a zxid. */
    static Moment before(String zxid) {
        if (!ZXID.matcher(zxid).matches() || Long.decode(zxid) == 0) {
            throw new UsageException("--before needs a zxid from synod history, such as 0x10000002a");
        }
        return new Moment(JsonText.hex(Long.decode(zxid) - 1));
    }

    private static long time(String text, ZonedDateTime now) {
        // This also reads the times that synod history prints.
        String iso = text.replaceFirst(" ", "T").replace(" ", "");
        try {
            ZonedDateTime time;
            if (!iso.contains("T")) {
                time = now.with(LocalTime.parse(iso));
                time = time.isAfter(now) ? time.minusDays(1) : time;
            } else if (iso.matches(".*T.*[Z+-].*")) {
                time = OffsetDateTime.parse(iso).toZonedDateTime();
            } else {
                time = LocalDateTime.parse(iso).atZone(now.getZone());
            }
            return time.toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new UsageException(
                    "--at needs a time such as '10 minutes ago', 14:05 or '2030-01-31 14:05:30', or a zxid such as"
                            + " 0x10000002a, not '" + text + "'");
        }
    }
}
