package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import synod.bench.conditions.DataCenter;
import synod.testkit.Cluster;
import synod.testkit.LinkQuality;
import synod.testkit.PeerNetwork;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Servers with default timers, whose links and disks can fail.
 *
 * <p>The library of {@code bench conditions} leads their connections through relays, and delays their fsyncs. Relays in the
 * configuration would not cut off a server of ZooKeeper, because it sends the real address of its election port to its peers.
 */
final class Ensemble implements AutoCloseable {
    static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long THIN_BITS_PER_SECOND = 1_000_000;

    /** The release that the benchmarks measure too, so that all published comparisons have one competitor. */
    private static final String APACHE_RELEASE = "3.10";

    final Cluster cluster;

    private final PeerNetwork network;
    private final List<String> lockAddresses = new ArrayList<>();

    // Two faults can concern one link, so these lists have a pair of servers once for each fault.
    private final List<Set<Integer>> cutLinks = new ArrayList<>();
    private final List<Set<Integer>> thinLinks = new ArrayList<>();

    Ensemble(Shape shape, List<String> settings) {
        List<String> lines = new ArrayList<>(
                List.of("tickTime=" + TimeUnit.NANOSECONDS.toMillis(TICK_NANOS), "initLimit=10", "syncLimit=5"));
        lines.addAll(settings);
        cluster = Cluster.prepare(
                shape.product() == Product.SYNOD ? new Shape(Product.FAULTY, shape.size()) : shape, lines);
        if (!isSynod()) {
            cluster.useApacheRelease(APACHE_RELEASE);
        }
        network = new PeerNetwork(1, shape.size());
    }

    void start() throws IOException, InterruptedException {
        compileLibrary(cluster.servers().get(0).folder().resolveSibling("preload.c"));
        network.open(cluster.servers().stream()
                .map(server -> List.of(cluster.peerPort(server), cluster.electionPort(server)))
                .toList());
        for (ServerProcess server : cluster.servers()) {
            // The path is relative to the server's folder, because LD_PRELOAD cannot have a path with blanks.
            server.environment("LD_PRELOAD", "../preload.so");
            server.environment("BENCH_MACHINE", server.folder().toString());
            Files.writeString(server.folder().resolve("routes"), network.routesOf(server.id(), Set.of()));
        }
        if (isSynod()) {
            configureLockPorts();
        }
        cluster.startAndWait();
        assertThat(network.isBypassed()).as("the servers bypass the relays").isFalse();
    }

    private static void compileLibrary(Path source) throws IOException, InterruptedException {
        try (InputStream text = Objects.requireNonNull(DataCenter.class.getResourceAsStream("preload.c"))) {
            Files.copy(text, source);
        }
        Path log = source.resolveSibling("cc.log");
        String library = source.resolveSibling("preload.so").toString();
        Process compiler = new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library, source.toString(), "-ldl")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(compiler.waitFor()).as("cc: %s", Files.readString(log)).isZero();
    }

    private void configureLockPorts() {
        List<String> ports = new ArrayList<>();
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            server.configure("synod.locks.port=" + port);
            ports.add(server.id() + ":" + port);
            lockAddresses.add("127.0.0.1:" + port);
        }
        cluster.servers().forEach(server -> server.configure("synod.locks.serverPorts=" + String.join(",", ports)));
    }

    boolean isSynod() {
        return cluster.shape().product() != Product.APACHE;
    }

    String lockAddresses() {
        return String.join(",", lockAddresses);
    }

    List<Integer> clientPorts() {
        return cluster.servers().stream().map(ServerProcess::clientPort).toList();
    }

    /** Begins or ends a silent cut. The relays hold all bytes, and also the ends of connections. */
    void cut(int one, int other, boolean on) {
        network.hold(one, other, update(cutLinks, Set.of(one, other), on));
    }

    void thin(int one, int other, boolean on) {
        boolean isThin = update(thinLinks, Set.of(one, other), on);
        network.change(one, other, LinkQuality.bandwidth(isThin ? THIN_BITS_PER_SECOND : 0));
    }

    /** Returns true if the link has the fault afterwards. */
    private static boolean update(List<Set<Integer>> links, Set<Integer> link, boolean on) {
        if (on) {
            links.add(link);
        } else {
            links.remove(link);
        }
        return links.contains(link);
    }

    static void delayFsyncs(ServerProcess server, long nanos) throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        describeDisk(server, millis + " " + millis + " 0");
    }

    /** Lets no fsync that begins in this time end before it. */
    static void stallFsyncs(ServerProcess server, long nanos) throws IOException {
        describeDisk(server, "0 0 " + (System.currentTimeMillis() + TimeUnit.NANOSECONDS.toMillis(nanos)));
    }

    private static void describeDisk(ServerProcess server, String line) throws IOException {
        // The server can read the file at any time.
        Path next = Files.writeString(server.folder().resolve("next"), line + "\n");
        Files.move(next, next.resolveSibling("disk"), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
        try (network) {
            cluster.close();
        }
    }
}
