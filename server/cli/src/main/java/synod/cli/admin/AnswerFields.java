package synod.cli.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A JSON object in the answer of a server. */
record AnswerFields(Map<String, @Nullable Object> values) {
    boolean has(String name) {
        return values.get(name) != null;
    }

    /** Returns a field as text; a dash if it is null. */
    String text(String name) {
        return Objects.toString(values.get(name), "-");
    }

    boolean is(String name, String value) {
        return text(name).equals(value);
    }

    boolean flag(String name) {
        return is(name, "true");
    }

    /** Returns a number; 0 if the field is null. */
    long number(String name) {
        return values.get(name) instanceof Long number ? number : 0;
    }

    /** Returns a number that may have decimals; 0 if the field is null. */
    double decimal(String name) {
        return has(name) ? Double.parseDouble(text(name)) : 0;
    }

    List<String> texts(String name) {
        return list(name).stream().map(String::valueOf).toList();
    }

    AnswerFields object(String name) {
        return of(values.get(name));
    }

    List<AnswerFields> objects(String name) {
        return list(name).stream().map(AnswerFields::of).toList();
    }

    private List<?> list(String name) {
        return values.get(name) instanceof List<?> list ? list : List.of();
    }

    private static AnswerFields of(@Nullable Object object) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        if (object instanceof Map<?, ?> map) {
            map.forEach((name, value) -> values.put(String.valueOf(name), value));
        }
        return new AnswerFields(values);
    }
}
