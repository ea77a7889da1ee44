package synod.playground;

import java.util.List;
import java.util.function.Function;
import synod.lab.draw.Markup;

/**
 * Builds a JSON object. A library would be too large for the script.
 *
 * <p>It joins texts with {@link String#concat}, which copies nothing in the script. A {@link StringBuilder} or the operator {@code +}
 * would copy each character once for each level of the JSON.
 */
final class JsonBuilder {
    private String out = "{";

    private JsonBuilder raw(String name, String json) {
        out = out.concat(out.length() == 1 ? "\"" : ",\"")
                .concat(name)
                .concat("\":")
                .concat(json);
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
        String array = "[";
        for (T value : values) {
            array = array.concat(array.length() == 1 ? "" : ",").concat(json.apply(value));
        }
        return raw(name, array.concat("]"));
    }

    String json() {
        return out.concat("}");
    }
}
