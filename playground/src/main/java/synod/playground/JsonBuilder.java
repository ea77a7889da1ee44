package synod.playground;

import java.util.List;
import java.util.function.Function;
import synod.lab.draw.Markup;

/** Builds a JSON object. A library would be too large for the script. */
final class JsonBuilder {
    private final StringBuilder out = new StringBuilder("{");

    private JsonBuilder raw(String name, String json) {
        out.append(out.length() == 1 ? "\"" : ",\"").append(name).append("\":").append(json);
        return this;
    }

    JsonBuilder text(String name, String value) {
        return raw(name, Markup.json(value));
    }

    JsonBuilder number(String name, long value) {
        return raw(name, Long.toString(value));
    }

    JsonBuilder flag(String name, boolean value) {
        return raw(name, Boolean.toString(value));
    }

    JsonBuilder texts(String name, List<String> values) {
        return list(name, values, Markup::json);
    }

    /** Adds an array. The function returns the JSON of one element. */
    <T> JsonBuilder list(String name, List<T> values, Function<T, String> json) {
        StringBuilder array = new StringBuilder("[");
        for (T value : values) {
            array.append(array.length() == 1 ? "" : ",").append(json.apply(value));
        }
        return raw(name, array.append(']').toString());
    }

    String json() {
        return out + "}";
    }
}
