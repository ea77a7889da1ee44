package synod.cli.restore;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.cli.client.UsageException;

/** Reads the times that people type, or paste from logs, from JSON and from {@code date}. */
final class TypedTime {
    /** The text before the time, the time, its offset or the name of its zone, and a year after that. */
    private static final Pattern FORM = Pattern.compile(
            "(?:(?<date>.*?\\d)[ T])?(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?"
                    + "(?: ?(?<half>[AP]M))? ?(?:(?:UTC|GMT)?(?<offset>[+-]\\d\\d(?::?\\d\\d)?)(?: [A-Z]{3,5})?"
                    + "|(?<zone>[A-Z][A-Z_/-]*))?(?: (?<year>\\d{4}))?",
            Pattern.CASE_INSENSITIVE);

    private static final DateTimeFormatter DATE = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[EEE[,] ][uuuu-MM-dd][MMM d[,] uuuu][d MMM uuuu]")
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final DateTimeFormatter ZONE_NAME = DateTimeFormatter.ofPattern("z", Locale.US);
    private static final int NANO_DIGITS = 9;
    private static final int HALF_DAY = 12;

    private TypedTime() {}

    /**
     * Reads a time. Without a date, it is the last one up to now.
     *
     * @throws DateTimeException if the text is no time
     */
    static Instant parse(String text, ZonedDateTime now) {
        if (text.matches("\\d{13}")) {
            return Instant.ofEpochMilli(Long.parseLong(text));
        }
        if (text.matches("@?\\d{10}")) {
            return Instant.ofEpochSecond(Long.parseLong(text.replace("@", "")));
        }
        Matcher parts = FORM.matcher(text.replaceAll("\\s+", " "));
        if (!parts.matches() || (parts.group("date") == null && parts.group("year") != null)) {
            throw new DateTimeException(text);
        }
        LocalTime time = timeOfDay(parts);
        if (parts.group("date") == null) {
            ZoneId zone = zone(parts, now.toLocalDate().atTime(time), now.getZone());
            ZonedDateTime today = now.withZoneSameInstant(zone).with(time);
            return (today.isAfter(now) ? today.minusDays(1) : today).toInstant();
        }
        String year = parts.group("year");
        LocalDateTime local = LocalDate.parse(parts.group("date") + (year == null ? "" : " " + year), DATE)
                .atTime(time);
        return local.atZone(zone(parts, local, now.getZone())).toInstant();
    }

    private static LocalTime timeOfDay(Matcher parts) {
        int hour = Integer.parseInt(parts.group("hour"));
        String half = parts.group("half");
        if (half != null) {
            if (hour < 1 || hour > HALF_DAY) {
                throw new DateTimeException("hour " + hour + " " + half);
            }
            hour = hour % HALF_DAY + (half.equalsIgnoreCase("pm") ? HALF_DAY : 0);
        }
        String fraction = Objects.requireNonNullElse(parts.group("fraction"), "");
        return LocalTime.of(
                hour,
                Integer.parseInt(parts.group("minute")),
                Integer.parseInt(Objects.requireNonNullElse(parts.group("second"), "0")),
                Integer.parseInt(fraction + "0".repeat(NANO_DIGITS - fraction.length())));
    }

    private static ZoneId zone(Matcher parts, LocalDateTime time, ZoneId local) {
        String name = parts.group("zone");
        if (parts.group("offset") != null) {
            return ZoneOffset.of(parts.group("offset"));
        }
        if (name == null) {
            return local;
        }
        if (List.of("Z", "UTC", "GMT").contains(name.toUpperCase(Locale.ROOT))) {
            return ZoneOffset.UTC;
        }
        if (name.contains("/")) {
            return ZoneId.of(name);
        }
        // A short name such as CST can mean several zones. That of this machine is the one that date prints.
        Set<ZoneOffset> offsets = offsetsNamed(name, time, Stream.of(local));
        if (offsets.isEmpty()) {
            offsets = offsetsNamed(
                    name, time, ZoneId.getAvailableZoneIds().stream().map(ZoneId::of));
        }
        if (offsets.size() > 1) {
            throw new UsageException("the zone " + name + " can mean " + offsets + ": write the offset instead");
        }
        return offsets.stream().findAny().orElseThrow(() -> new DateTimeException("zone " + name));
    }

    /** When the clocks go back, a time exists twice, and the name tells which one is meant. */
    private static Set<ZoneOffset> offsetsNamed(String name, LocalDateTime time, Stream<ZoneId> zones) {
        Set<ZoneOffset> offsets = new TreeSet<>();
        zones.map(time::atZone)
                .flatMap(each -> Stream.of(each, each.withLaterOffsetAtOverlap()))
                .filter(each -> ZONE_NAME.format(each).equalsIgnoreCase(name))
                .forEach(each -> offsets.add(each.getOffset()));
        return offsets;
    }
}
