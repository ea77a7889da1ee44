package synod.bench.conditions;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.bench.conditions.Condition.Trait;
import synod.bench.system.Surroundings;
import synod.bench.system.TlsStores;
import synod.bench.system.Tool;
import synod.testkit.PeerNetwork;

/** The disks, routes and names that each server sees. The library from {@code preload.c} reads them from one folder for each server. */
final class Machines implements Surroundings {
    /** The library lets no server listen here. */
    private static final String LOST_ADDRESS = "127.0.0.99";

    private final Condition row;
    private final PeerNetwork network;
    private final Set<Integer> stopped = new HashSet<>();
    private final Set<Integer> slowed = new HashSet<>();
    private @Nullable Path root;

    Machines(Condition row, PeerNetwork network) {
        this.row = row;
        this.network = network;
    }

    @Override
    public void prepare(Path folder, List<List<Integer>> peerPorts) throws IOException, InterruptedException {
        root = folder;
        try (InputStream source = Objects.requireNonNull(Machines.class.getResourceAsStream("preload.c"))) {
            Files.copy(source, file("preload.c"));
        }
        Tool.run(folder, "cc", "-shared -fPIC -O1 -o preload.so preload.c -ldl");
        if (row.has(Trait.TLS)) {
            new TlsStores(folder).create();
        }
        if (row.links() != null) {
            network.changeAll(row.links());
            network.open(peerPorts);
        }
        for (int i = 0; i < row.servers(); i++) {
            Files.createDirectory(machine(i));
            giveOwnAddress(i, true);
        }
    }

    @Override
    public String host(int index) {
        return row.has(Trait.NAMES) ? "server" + (index + 1) + ".test" : Surroundings.super.host(index);
    }

    @Override
    public List<String> settings() {
        return row.has(Trait.TLS) ? new TlsStores(file("")).peerSettings() : List.of();
    }

    @Override
    public void onLaunch(int index, ProcessBuilder process) throws IOException {
        // The path is relative to the server's folder, because LD_PRELOAD cannot have a path with blanks.
        process.environment().put("LD_PRELOAD", "../preload.so");
        process.environment().put("BENCH_MACHINE", machine(index).toString());
        if (row.has(Trait.NAMES)) {
            process.command().add(1, "-Djdk.net.hosts.file=" + machine(index).resolve("hosts"));
        }
        stopped.remove(index);
        writeRoutes();
    }

    /** Lets the kernel refuse new connections to a server. */
    void onStop(int index) throws IOException {
        stopped.add(index);
        writeRoutes();
    }

    /** Adds a random time to each fsync of a server. */
    void slowDisk(int index, int minimumMillis, int maximumMillis) throws IOException {
        slowed.add(index);
        write(index, "disk", minimumMillis + " " + maximumMillis + " 0\n");
    }

    /** Lets no fsync of a server that begins in this time end before it. */
    void stallDisk(int index, int millis) throws IOException {
        slowed.add(index);
        write(index, "disk", "0 0 " + (System.currentTimeMillis() + millis) + "\n");
    }

    /** Decides the address that a server finds under its own name: the right one, or one that its machine has lost. */
    void giveOwnAddress(int index, boolean isRight) throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int i = 0; i < row.servers(); i++) {
            hosts.append(i == index && !isRight ? LOST_ADDRESS : "127.0.0.1");
            hosts.append(' ').append(host(i)).append('\n');
        }
        write(index, "hosts", hosts.toString());
    }

    /** Returns true if a server has tried to listen at the address that its machine has lost. */
    boolean hasTriedLostAddress(int index) {
        return Files.exists(machine(index).resolve("refused"));
    }

    /** Fails if the servers have escaped the condition, for example because the library was not loaded. */
    void checkEffect() throws IOException {
        if (network.isBypassed()) {
            throw new IOException("no server has connected through a relay");
        }
        for (int index : slowed) {
            if (!Files.exists(machine(index).resolve("delayed"))) {
                throw new IOException("no fsync of server " + (index + 1) + " was delayed");
            }
        }
    }

    private void writeRoutes() throws IOException {
        for (int i = 0; i < row.servers(); i++) {
            write(i, "routes", network.routesOf(i, stopped));
        }
    }

    /** Replaces a file in one step, because a server can read it at any time. */
    private void write(int index, String name, String text) throws IOException {
        Path next = Files.writeString(machine(index).resolve("next"), text);
        Files.move(next, machine(index).resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path machine(int index) {
        return file("machine" + (index + 1));
    }

    private Path file(String name) {
        return Objects.requireNonNull(root).resolve(name).toAbsolutePath();
    }
}
