package synod.server.api;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** JSON object whose fields keep their order. */
public final class JsonObject implements Supplier<Map<String, @Nullable Object>> {
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    /** Returns a new object with one field. */
    public static JsonObject of(String name, @Nullable Object value) {
        return new JsonObject().with(name, value);
    }

    /** Returns a zxid or a session as text. JavaScript would round such a number. */
    public static String hex(long number) {
        return "0x" + Long.toHexString(number);
    }

    /** Returns the name of a constant in lower case. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a number with at most three decimals. */
    public static double rounded(double number) {
        return Math.round(number * 1_000) / 1_000.0;
    }

    /** Adds a field and returns this object. */
    public JsonObject with(String name, @Nullable Object value) {
        fields.put(name, value);
        return this;
    }

    @Override
    public Map<String, @Nullable Object> get() {
        return fields;
    }
}
