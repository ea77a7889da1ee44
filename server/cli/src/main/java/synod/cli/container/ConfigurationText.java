package synod.cli.container;

import java.util.LinkedHashMap;
import java.util.Map;

/** Text of a {@code zoo.cfg} that is being written. A later value of a key replaces the earlier one. */
final class ConfigurationText {
    private final Map<String, String> values = new LinkedHashMap<>();

    /** Sets a key, unless the value is empty. */
    ConfigurationText put(String key, String value) {
        if (!value.isEmpty()) {
            values.put(key, value);
        }
        return this;
    }

    /** Returns the value; empty if the key is not set. */
    String value(String key) {
        return values.getOrDefault(key, "");
    }

    /** Returns the lines that start with {@code server.}. */
    Map<String, String> servers() {
        Map<String, String> servers = new LinkedHashMap<>(values);
        servers.keySet().removeIf(key -> !key.startsWith("server."));
        return servers;
    }

    /** Returns the content of the file. */
    String text() {
        StringBuilder text = new StringBuilder("# Written from the environment variables of the container.\n");
        values.forEach((key, value) -> text.append(key)
                .append('=')
                .append(value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r"))
                .append('\n'));
        return text.toString();
    }
}
