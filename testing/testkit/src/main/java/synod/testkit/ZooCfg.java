package synod.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@code zoo.cfg} of one server. By default, the system chooses the client port and the admin port, both on loopback. */
public final class ZooCfg {
    /** The setting that makes {@code digest:super:test} the super user. */
    public static final String SUPER_USER =
            "DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=";

    /** Timers with which a busy machine causes no leader election. */
    public static final String SLOW_ELECTIONS = "synod.heartbeatMillis=300\nsynod.electionTimeoutMillis=3000";

    private final List<String> defaults = new ArrayList<>(List.of(
            "clientPort=0", "clientPortAddress=127.0.0.1", "admin.serverPort=0", "admin.serverAddress=127.0.0.1"));
    private final List<String> lines = new ArrayList<>();

    private ZooCfg() {}

    /** Begins the configuration of a server without a number. It creates no file. */
    public static ZooCfg of(Path data) {
        return new ZooCfg().with("dataDir=" + data);
    }

    /** Begins the configuration of a member, and creates its data directory. */
    public static ZooCfg member(Path data, int id) throws IOException {
        return of(writeId(data, id));
    }

    /** Returns the members 1, 2, ... of a new ensemble. Their data directories have these numbers as names. */
    public static List<ZooCfg> ensemble(Path parent, int size) throws IOException {
        List<String> members = serverLines(size);
        List<ZooCfg> all = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            all.add(member(parent.resolve(Integer.toString(id)), id).with(members));
        }
        return all;
    }

    /** Writes {@code myid} to a data directory, which it creates if necessary, and returns that directory. */
    public static Path writeId(Path data, int id) throws IOException {
        Files.writeString(Files.createDirectories(data).resolve("myid"), id + "\n");
        return data;
    }

    /** Returns a {@code server.N} entry with free ports. */
    public static String serverLine(int id) {
        return "server." + id + "=127.0.0.1:" + Ports.free() + ":" + Ports.free();
    }

    /** Returns the entries of the servers 1, 2, ... with free ports. */
    public static List<String> serverLines(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(ZooCfg::serverLine).toList();
    }

    /** Adds settings, each text with any number of lines. They replace defaults, because a server warns of a repeated setting. */
    public ZooCfg with(List<String> settings) {
        for (String line : settings.stream().flatMap(String::lines).toList()) {
            without(line.split("=", 2)[0]);
            lines.add(line);
        }
        return this;
    }

    /** Adds settings, as {@link #with(List)} does. */
    public ZooCfg with(String... settings) {
        return with(List.of(settings));
    }

    /** Removes the defaults of these settings. */
    public ZooCfg without(String... names) {
        for (String name : names) {
            defaults.removeIf(line -> line.startsWith(name + "="));
        }
        return this;
    }

    /** Switches the admin port off. */
    public ZooCfg withoutHttp() {
        return without("admin.serverPort", "admin.serverAddress").with("admin.enableServer=false");
    }

    /** Returns the text of the file. */
    public String text() {
        return Stream.concat(defaults.stream(), lines.stream()).collect(Collectors.joining("\n", "", "\n"));
    }

    /** Writes {@code zoo.cfg} to a directory. */
    public void writeTo(Path directory) throws IOException {
        Files.writeString(directory.resolve("zoo.cfg"), text());
    }
}
