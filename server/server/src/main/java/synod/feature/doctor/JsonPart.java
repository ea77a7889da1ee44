package synod.feature.doctor;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Part of parsed JSON. A missing part, or one of another type, is empty. */
record JsonPart(@Nullable Object value) {
    JsonPart at(String... names) {
        Object part = value;
        for (String name : names) {
            part = part instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return new JsonPart(part);
    }

    String text() {
        return value == null ? "" : value.toString();
    }

    long number(long fallback) {
        return value instanceof Number number ? number.longValue() : fallback;
    }

    List<JsonPart> list() {
        return value instanceof List<?> list ? list.stream().map(JsonPart::new).toList() : List.of();
    }

    List<String> texts() {
        return list().stream().map(JsonPart::text).toList();
    }

    SortedMap<String, String> map() {
        SortedMap<String, String> texts = new TreeMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((name, part) -> texts.put(String.valueOf(name), String.valueOf(part)));
        }
        return texts;
    }
}
