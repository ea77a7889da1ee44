package synod.kernel;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Part of parsed JSON: a map, a list, a plain value or null. A missing part, or one of another type, is empty. */
public record JsonPart(@Nullable Object value) {
    /** Returns the part below these names of nested objects. */
    public JsonPart at(String... names) {
        Object part = value;
        for (String name : names) {
            part = part instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return new JsonPart(part);
    }

    /** Returns this part as text; empty if it is null. */
    public String text() {
        return Objects.toString(value, "");
    }

    /** Returns this part as a whole number. */
    public long number(long fallback) {
        return value instanceof Number number ? number.longValue() : fallback;
    }

    /** Returns the elements of this array. */
    public List<JsonPart> list() {
        return value instanceof List<?> list ? list.stream().map(JsonPart::new).toList() : List.of();
    }

    /** Returns the elements of this array as texts. */
    public List<String> texts() {
        return list().stream().map(JsonPart::text).toList();
    }

    /** Returns the names of the fields of this object, in their order. */
    public List<String> names() {
        return value instanceof Map<?, ?> map
                ? map.keySet().stream().map(String::valueOf).toList()
                : List.of();
    }

    /** Returns the fields of this object as texts. */
    public SortedMap<String, String> map() {
        SortedMap<String, String> texts = new TreeMap<>();
        names().forEach(name -> texts.put(name, String.valueOf(at(name).value)));
        return texts;
    }

    /** Returns true if a field is not null. */
    public boolean has(String name) {
        return at(name).value != null;
    }

    /** Returns true if a field has this text. */
    public boolean is(String name, String text) {
        return text.equals(textOrNull(name));
    }

    /** Returns true if a field is true. */
    public boolean flag(String name) {
        return is(name, "true");
    }

    /** Returns a field as text, or null. */
    public @Nullable String textOrNull(String name) {
        return has(name) ? at(name).text() : null;
    }

    /** Returns a field as text for a person; a dash if it is null. */
    public String shown(String name) {
        return Objects.toString(at(name).value, "-");
    }

    /** Returns a field as a whole number, or null. */
    public @Nullable Long numberOrNull(String name) {
        return at(name).value instanceof Number number ? Long.valueOf(number.longValue()) : null;
    }

    /** Returns a field as a whole number; 0 if it is none. */
    public long number(String name) {
        return at(name).number(0);
    }

    /** Returns a field as a number that may have decimals; 0 if it is null. */
    public double decimal(String name) {
        return has(name) ? Double.parseDouble(at(name).text()) : 0;
    }
}
