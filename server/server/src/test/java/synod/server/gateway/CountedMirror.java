package synod.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.testkit.Await;

/**
 * A whole mirror of a {@link CountedServer}. It has a link only between {@link #catchUp} and {@link #disconnect}, because its pings and
 * routine comparisons would add to the cost of other requests.
 */
final class CountedMirror implements AutoCloseable {
    private static final String NAME = "main";
    private static final String STATUS = "/commands/mirrors";
    static final String DIFF = "/commands/mirror_diff?name=" + NAME + "&path=/";

    private final CountedServer source;
    private final CountedServer server;

    /** Starts the mirror, and waits for its first copy. */
    CountedMirror(CountedServer source, Path dataDirectory) throws IOException, ReflectiveOperationException {
        this.source = source;
        this.server = new CountedServer(dataDirectory);
        Path logins = Files.createDirectories(dataDirectory.resolve("mirror-logins"));
        Files.writeString(logins.resolve(NAME), "digest:super:test");
        // A first copy needs a second link, and a mirror pauses for a second when it has tried its last address.
        String address = "127.0.0.1:" + source.adminPort();
        command("mirror_add", "from=" + address + "%0A" + address);
        awaitStatus("\"apply\" : \"caught-up\"");
        disconnect();
    }

    CountedServer server() {
        return server;
    }

    /** Opens the link, and applies all changes of the source. It then stops applying, which also stops the routine comparison. */
    void catchUp() throws IOException {
        connect();
        String position = source.read(STATUS, null).replaceFirst("(?s).*?\"position\" : (\"[^\"]+\").*", "$1");
        awaitStatus("\"applied\" : " + position);
        command("mirror_control", "apply=false");
    }

    /** Opens a link, and lets the source send its whole tree: first the znodes for a copy, and then their hashes. */
    void copyAndCompare() throws IOException {
        connect();
        command("mirror_repair", "path=/");
        awaitStatus("\"copying\" : false");
        command("mirror_control", "apply=false");
        assertEqual(server.read(DIFF, null));
        disconnect();
    }

    /** Checks that a diff has compared all znodes. One that ends early is cheap at each size, and has no error. */
    static void assertEqual(String diff) {
        assertThat(diff).contains("\"differences\" : [ ]", "\"incomplete\" : null");
    }

    private void connect() throws IOException {
        command("mirror_control", "io=true&apply=true");
        awaitStatus("\"io\" : \"streaming\"");
    }

    void disconnect() throws IOException {
        command("mirror_control", "io=false");
        Await.text(() -> source.read(STATUS, null), "\"links\" : 0");
    }

    private void command(String command, String arguments) throws IOException {
        server.read("/commands/" + command + "?name=" + NAME + "&" + arguments, null);
    }

    private void awaitStatus(String part) {
        Await.text(() -> server.read(STATUS, null), part);
    }

    @Override
    public void close() {
        server.close();
    }
}
