package synod.cli.migration;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import synod.kernel.JsonPart;
import synod.server.json.Json;
import synod.server.json.JsonReader;

/**
 * All that an {@link Adoption} must know when the former service no longer runs.
 *
 * @param config the former configuration file
 * @param unit the former service of systemd
 * @param myId the content of the file with the number of the server, which may be a link into the old package; empty if there is none
 * @param imports true if the data is still that of a standalone Apache ZooKeeper
 * @param hasFiles true when the new configuration is complete, and the former one is not needed any more
 */
record AdoptionPlan(
        Path config,
        String unit,
        Move data,
        Move journal,
        String myId,
        Start start,
        boolean imports,
        boolean hasFiles) {
    /** The former and the future place of a directory. They are equal if it stays. */
    record Move(Path from, Path to) {
        boolean stays() {
            return from.equals(to);
        }
    }

    /** The settings of a process. The options can contain passwords. */
    record Start(List<String> options, Map<String, String> environment, long maxFiles) {}

    static AdoptionPlan parse(String text) {
        JsonPart fields = new JsonPart(JsonReader.parse(text));
        return new AdoptionPlan(
                Path.of(fields.at("config").text()),
                fields.at("unit").text(),
                move(fields.at("data")),
                move(fields.at("journal")),
                fields.at("myid").text(),
                new Start(fields.at("options").texts(), fields.at("environment").map(), fields.number("max_files")),
                fields.flag("imports"),
                fields.flag("has_files"));
    }

    private static Move move(JsonPart places) {
        return new Move(Path.of(places.texts().get(0)), Path.of(places.texts().get(1)));
    }

    String text() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("config", config.toString());
        fields.put("unit", unit);
        fields.put("data", List.of(data.from.toString(), data.to.toString()));
        fields.put("journal", List.of(journal.from.toString(), journal.to.toString()));
        fields.put("myid", myId);
        fields.put("options", start.options);
        fields.put("environment", start.environment);
        fields.put("max_files", start.maxFiles);
        fields.put("imports", imports);
        fields.put("has_files", hasFiles);
        return Json.text(fields) + "\n";
    }

    AdoptionPlan withFiles() {
        return new AdoptionPlan(config, unit, data, journal, myId, start, imports, true);
    }
}
