package synod.resilience;

import java.util.Locale;

/** Writes one JSON object for the metrics stream. */
final class HystrixJson {
    private final StringBuilder text = new StringBuilder(2_048).append('{');

    HystrixJson put(String name, String value) {
        key(name);
        quote(value);
        return this;
    }

    HystrixJson put(String name, long value) {
        key(name);
        text.append(value);
        return this;
    }

    HystrixJson put(String name, double value) {
        key(name);
        text.append(String.format(Locale.ROOT, "%.2f", value));
        return this;
    }

    HystrixJson put(String name, boolean value) {
        key(name);
        text.append(value);
        return this;
    }

    HystrixJson put(String name, HystrixJson object) {
        key(name);
        text.append(object.end());
        return this;
    }

    String end() {
        return text + "}";
    }

    private void key(String name) {
        if (text.length() > 1) {
            text.append(',');
        }
        quote(name);
        text.append(':');
    }

    private void quote(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ' || Character.isSurrogate(c)) {
                // An unpaired surrogate has no form in UTF-8.
                text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                text.append(c);
            }
        }
        text.append('"');
    }
}
