package synod.cli.admin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Formats the answer to the HTTP command {@code flow}. */
final class FlowReport {
    private static final List<String> OFF = List.of("Flow control is off on this server.");
    private static final String ROW = "%9s %6s %11s %11s %8s  %s";
    private static final Map<String, String> STEPS = Map.of(
            "0",
            "every request is served",
            "1",
            "session timers run at half speed",
            "2",
            "bulk reads are slower",
            "3",
            "bulk reads wait",
            "4",
            "bulk reads and new sessions wait",
            "5",
            "bulk reads, new sessions and writes wait");

    private FlowReport() {}

    /** Returns a table of the limits, the busiest one first. */
    static List<String> limits(Map<String, @Nullable Object> flow) {
        if (!isOn(flow)) {
            return OFF;
        }
        List<Map<?, ?>> limits = new ArrayList<>();
        if (flow.get("limits") instanceof List<?> all) {
            all.forEach(limit -> limits.add((Map<?, ?>) limit));
        }
        if (limits.isEmpty()) {
            return List.of("No limit is in use on this server.");
        }
        limits.sort(Comparator.comparingDouble(limit -> -number(limit.get("requests"))));
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, ROW, "RATE", "SHARE", "REQUESTS", "EXCEEDED", "WAITING", "LIMIT"));
        for (Map<?, ?> limit : limits) {
            lines.add(String.format(
                    Locale.ROOT,
                    ROW,
                    maximum(limit),
                    percent(limit.get("share")),
                    limit.get("requests"),
                    limit.get("exceeded"),
                    limit.get("waiting_clients"),
                    limit.get("limit")));
        }
        return lines;
    }

    private static String maximum(Map<?, ?> limit) {
        return switch (String.valueOf(limit.get("field"))) {
            case "bytes" -> limit.get("maximum") + " B/s";
            case "sessions", "watches" -> String.valueOf(limit.get("maximum"));
            default -> number(limit.get("rate")) == 0 ? "-" : limit.get("rate") + "/s";
        };
    }

    /** Returns the overload step, the load and the length of the queues. */
    static List<String> step(Map<String, @Nullable Object> flow) {
        if (!isOn(flow)) {
            return OFF;
        }
        List<String> signals = new ArrayList<>();
        if (flow.get("load") instanceof Map<?, ?> load) {
            load.forEach((name, value) -> signals.add(name + " " + percent(value)));
        }
        String step = String.valueOf(flow.get("step"));
        return List.of(
                "Step " + step + ": " + STEPS.getOrDefault(step, "unknown to this release"),
                "Load: " + String.join(", ", signals),
                "Waiting: requests " + flow.get("waiting_requests") + ", connections " + flow.get("waiting_clients")
                        + ", sessions " + flow.get("waiting_sessions"));
    }

    private static boolean isOn(Map<String, @Nullable Object> flow) {
        return String.valueOf(flow.get("enabled")).equals("true");
    }

    private static String percent(@Nullable Object part) {
        return Math.round(100 * number(part)) + " %";
    }

    private static double number(@Nullable Object value) {
        return value == null ? 0 : Double.parseDouble(value.toString());
    }
}
