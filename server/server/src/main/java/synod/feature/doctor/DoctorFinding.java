package synod.feature.doctor;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.JsonPart;

/**
 * A mistake in a set-up, with its correction.
 *
 * @param server the HTTP address of the server that has the mistake; null for this machine
 * @param problem the observation, as a sentence
 * @param advice the next step, as a sentence; empty if {@code fix} says everything
 */
public record DoctorFinding(FindingKind kind, @Nullable String server, String problem, String advice, List<Fix> fix) {
    public DoctorFinding {
        fix = List.copyOf(fix);
    }

    /** Returns the same finding at another server. */
    public DoctorFinding at(@Nullable String address) {
        return new DoctorFinding(kind, address, problem, advice, fix);
    }

    /** Returns the fields for JSON. */
    public Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", kind.id());
        fields.put("area", kind.area().id());
        fields.put("severity", kind.isError() ? "error" : "warning");
        fields.put("server", server);
        fields.put("problem", problem);
        fields.put("reason", kind.reason());
        fields.put("advice", advice);
        fields.put("fix", fix.stream().map(DoctorFinding::fields).toList());
        return fields;
    }

    private static Map<String, String> fields(Fix step) {
        return new TreeMap<>(Map.of("action", step.action().name().toLowerCase(Locale.ROOT), "text", step.text()));
    }

    /** Reads the result of {@link #fields()}. A kind of a newer release becomes a general one with its severity. */
    static DoctorFinding of(JsonPart json) {
        FindingKind kind = json.at("severity").text().equals("error")
                ? FindingKind.INVALID_CONFIGURATION
                : FindingKind.DOUBTFUL_SETTING;
        for (FindingKind known : FindingKind.values()) {
            kind = known.id().equals(json.at("id").text()) ? known : kind;
        }
        List<Fix> fix = json.at("fix").list().stream().map(DoctorFinding::fix).toList();
        return new DoctorFinding(
                kind, null, json.at("problem").text(), json.at("advice").text(), fix);
    }

    private static Fix fix(JsonPart json) {
        Fix.Action action = switch (json.at("action").text()) {
            case "set" -> Fix.Action.SET;
            case "remove" -> Fix.Action.REMOVE;
            default -> Fix.Action.RUN;
        };
        return new Fix(action, json.at("text").text());
    }
}
