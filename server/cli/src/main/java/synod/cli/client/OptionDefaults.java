package synod.cli.client;

import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the defaults of the connection options from the environment. A blank variable counts as unset. */
public final class OptionDefaults {
    private OptionDefaults() {}

    /**
     * Returns the value of a variable, or null. A line break at its end does not count: secrets of Kubernetes and files from Windows leave one.
     *
     * @throws UsageException if the locale cannot decode it
     */
    public static @Nullable String text(String variable) {
        String value = System.getenv(variable);
        if (value == null || value.isBlank()) {
            return null;
        }
        if (LocaleText.isDamaged(value)) {
            throw new UsageException(LocaleText.refusal(variable));
        }
        return value.replaceFirst("[\\r\\n]+\\z", "");
    }

    static @Nullable Path file(String variable) {
        String name = text(variable);
        return name == null ? null : Path.of(name);
    }

    /** @throws UsageException for a value other than true and false, so that a typo cannot turn TLS off */
    static boolean flag(String variable, boolean unset) {
        String value = text(variable);
        return value == null
                ? unset
                : switch (value.strip().toLowerCase(Locale.ROOT)) {
                    case "true", "1" -> true;
                    case "false", "0" -> false;
                    default -> throw new UsageException(variable + " must be true or false, not " + value);
                };
    }

    /**
     * Returns a duration, or null.
     *
     * @throws UsageException unless the value is positive and has a unit
     */
    public static @Nullable Integer millis(String variable) {
        String value = text(variable);
        if (value == null) {
            return null;
        }
        // A bare number has different units in the options, and one variable serves many commands.
        long millis = Durations.millis(value.strip()).orElse(0);
        if (millis < 1 || millis > Integer.MAX_VALUE) {
            throw new UsageException(variable + " must be a duration with a unit, from 1ms to 24d, not " + value);
        }
        return (int) millis;
    }
}
