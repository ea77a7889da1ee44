package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.replica.Status;
import synod.server.config.ServerConfiguration;
import synod.server.data.DataPaths;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;
import synod.wire.zookeeper.OpCode;

/** The disks and the configuration of one server in this process, through all its starts. */
final class Machine implements AutoCloseable {
    final Path home;
    final Map<String, Object> keys = new TreeMap<>();

    Features features = Features.ALL;

    /** The reason why the server has ended by itself since its last start, or null. */
    volatile @Nullable String refusal;

    private @Nullable Server server;

    Machine(Path home, int number, boolean hasJournalDisk) throws IOException {
        this.home = home;
        keys.putAll(Map.of("clientPort", 0, "clientPortAddress", "127.0.0.1", "admin.enableServer", false));
        keys.put("snapCount", 20);
        keys.put("dataDir", ZooCfg.writeId(home.resolve("data"), number));
        if (hasJournalDisk) {
            keys.put("dataLogDir", Files.createDirectories(home.resolve("log")));
        }
    }

    /** Returns a standalone server, or the members of an ensemble. */
    static List<Machine> site(Path folder, int size, boolean haveJournalDisks) throws IOException {
        List<Machine> all = new ArrayList<>();
        for (int number = 1; number <= size; number++) {
            all.add(new Machine(folder.resolve("m" + number), number, haveJournalDisks));
        }
        if (size > 1) {
            giveAddresses(all);
        }
        return all;
    }

    static void giveAddresses(List<Machine> all) {
        for (int number = 1; number <= all.size(); number++) {
            String line = "127.0.0.1:" + Ports.free() + ":" + number;
            for (Machine machine : all) {
                machine.keys.put("server." + number, line);
            }
        }
    }

    DataPaths paths() {
        Path data = Path.of(String.valueOf(keys.get("dataDir")));
        return new DataPaths(data, (Path) keys.getOrDefault("dataLogDir", data));
    }

    String text() {
        return keys.entrySet().stream().map(key -> key + "\n").collect(Collectors.joining());
    }

    ServerConfiguration configuration() {
        return ServersTestCase.parse(text());
    }

    Machine start() throws IOException {
        refusal = null;
        server = Server.start(
                configuration(), features, (code, line, cause) -> refusal = code + ": " + line, HostEnvironment.real());
        return this;
    }

    Server server() {
        return Objects.requireNonNull(server);
    }

    /** Waits until the server serves clients or has ended. Returns true in the first case. */
    boolean serves() {
        Await.until(() -> refusal != null || server().isServing());
        return refusal == null;
    }

    boolean votes() {
        Status status = server().status();
        return status != null && status.voting();
    }

    Wire session() throws IOException {
        assertThat(serves()).as(() -> refusal).isTrue();
        return ServersTestCase.session(server());
    }

    /** Creates znodes, and returns their paths. */
    List<String> write(String prefix, int count, int bytes) throws IOException {
        List<String> paths =
                IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
        try (Wire wire = session()) {
            for (String path : paths) {
                ServersTestCase.write(wire, path, "x".repeat(bytes));
            }
        }
        return paths;
    }

    /** Returns those of some znodes that the server has. */
    List<String> find(List<String> paths) throws IOException {
        List<String> found = new ArrayList<>();
        try (Wire wire = session()) {
            for (String path : paths) {
                byte[] name = path.getBytes(StandardCharsets.US_ASCII);
                wire.sendFrame(ByteBuffer.allocate(13 + name.length)
                        .putInt(1)
                        .putInt(OpCode.EXISTS)
                        .putInt(name.length)
                        .put(name)
                        .array());
                if (ByteBuffer.wrap(wire.receiveFrame()).getInt(12) == 0) {
                    found.add(path);
                }
            }
        }
        return found;
    }

    /** Returns a line for each directory, and one with a checksum for each file. */
    List<String> files() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> all = Files.walk(home)) {
            for (Path file : all.sorted().toList()) {
                CRC32C checksum = new CRC32C();
                checksum.update(Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file));
                lines.add(home.relativize(file) + " " + checksum.getValue());
            }
        }
        return lines;
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
            server = null;
        }
    }
}
