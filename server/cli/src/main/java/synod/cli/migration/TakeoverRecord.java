package synod.cli.migration;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import synod.client.Servers;
import synod.kernel.JsonPart;
import synod.server.json.Json;
import synod.server.json.JsonReader;

/**
 * The facts about a server that later commands need when Apache ZooKeeper no longer runs.
 *
 * @param address its client port
 * @param servers the client ports of all members
 * @param control the options of the {@link ServiceControl}, by their names
 * @param isDone true if Synod has passed all checks
 */
record TakeoverRecord(
        Path config,
        Path dataDirectory,
        int id,
        Servers.Address address,
        Servers servers,
        Needs needs,
        Map<String, String> control,
        boolean isDone) {
    /**
     * The needs of clients.
     *
     * @param tls true if the recorded ports need the TLS options
     * @param sasl true if Apache ZooKeeper has offered SASL
     */
    record Needs(boolean tls, boolean sasl) {}

    static TakeoverRecord parse(String text) {
        JsonPart fields = new JsonPart(JsonReader.parse(text));
        return new TakeoverRecord(
                Path.of(fields.at("config").text()),
                Path.of(fields.at("data_dir").text()),
                (int) fields.number("id"),
                Servers.parse(fields.at("address").text()).all().get(0),
                Servers.parse(fields.at("servers").text()),
                new Needs(fields.flag("uses_tls"), fields.flag("offers_sasl")),
                fields.at("control").map(),
                fields.flag("is_done"));
    }

    String text() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("config", config.toString());
        fields.put("data_dir", dataDirectory.toString());
        fields.put("id", id);
        fields.put("address", address.toString());
        fields.put("servers", servers.toString());
        fields.put("uses_tls", needs.tls);
        fields.put("offers_sasl", needs.sasl);
        fields.put("control", control);
        fields.put("is_done", isDone);
        return Json.text(fields) + "\n";
    }

    TakeoverRecord done() {
        return new TakeoverRecord(config, dataDirectory, id, address, servers, needs, control, true);
    }
}
