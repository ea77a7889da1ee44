package synod.cli.client;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads durations such as 500ms, 1.5s or 1h30m. The converter of an option gives a bare number its unit. */
public final class Durations {
    /** The label of such an option in the help. */
    public static final String LABEL = "DURATION";

    /** The end of the description of an option with {@link Seconds} or {@link WholeSeconds}. */
    public static final String BARE_SECONDS = " A bare number is seconds.";

    /** The end of the description of an option with {@link Millis} or {@link IntMillis}. */
    public static final String BARE_MILLIS = " A bare number is milliseconds, and must be at least 200.";

    /** A smaller bare number of milliseconds was meant as seconds: no session begins, and no znode is used, in so little time. */
    private static final int MIN_BARE_MILLIS = 200;

    private static final Pattern PART = Pattern.compile("\\G([0-9]{1,13}(?:\\.[0-9]{1,9})?)(ms|min|s|m|h|d)");
    private static final Map<String, Long> UNITS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    private Durations() {}

    /** Returns the milliseconds of a text with units, rounded up; empty for any other text. */
    public static OptionalLong millis(String text) {
        BigDecimal sum = BigDecimal.ZERO;
        int end = 0;
        for (Matcher part = PART.matcher(text); part.find(); end = part.end()) {
            sum = sum.add(
                    new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(UNITS.getOrDefault(part.group(2), 0L))));
        }
        return end == 0 || end < text.length() || sum.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0
                ? OptionalLong.empty()
                : OptionalLong.of(sum.setScale(0, RoundingMode.CEILING).longValueExact());
    }

    private static <T> T read(String text, Function<Long, T> ofMillis, Function<String, T> ofNumber) {
        OptionalLong millis = millis(text);
        try {
            // Java reads 5d and 5f as numbers.
            if (millis.isEmpty() && !text.matches(".*[0-9.]")) {
                throw new NumberFormatException(text);
            }
            return millis.isPresent() ? ofMillis.apply(millis.getAsLong()) : ofNumber.apply(text);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 30s, 5m, 2h or 1d");
        } catch (ArithmeticException e) {
            throw new TypeConversionException("'" + text + "' is too long");
        }
    }

    private static long bareMillis(String text) {
        long millis = Long.parseLong(text);
        if (millis > 0 && millis < MIN_BARE_MILLIS) {
            throw new TypeConversionException(
                    "'" + text + "' would mean milliseconds: write " + millis + "s or " + millis + "ms");
        }
        return millis;
    }

    /** Gives milliseconds. */
    public static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return read(text, millis -> millis, Durations::bareMillis);
        }
    }

    /** Gives milliseconds, up to 24 days. */
    public static final class IntMillis implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return read(text, Math::toIntExact, number -> Math.toIntExact(bareMillis(number)));
        }
    }

    /** Gives seconds. */
    public static final class Seconds implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            return read(text, millis -> millis / 1e3, Double::valueOf);
        }
    }

    /** Gives seconds, rounded up. */
    public static final class WholeSeconds implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return read(text, millis -> Math.toIntExact(-Math.floorDiv(-millis, 1_000)), Integer::valueOf);
        }
    }
}
