package synod.it.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import synod.it.ClusterTestCase;
import synod.it.cluster.Clients;
import synod.it.cluster.RawClient;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Tests of numbered rules on shared servers. A subclass is a parameterized class on {@link #standalone}, {@link
 * #ensembles} or {@link #all}. The name of each test starts with {@code item} and the three digits of its rule. A test must
 * leave the servers running.
 */
abstract class ConformanceTestCase extends ClusterTestCase {
    /** Tick of the shared servers. Session timeouts are limited to multiples of it. */
    static final int TICK_MILLIS = 500;

    ConformanceTestCase(Shape shape) {
        this(shape, List.of());
    }

    /** @param javaOptions additional JVM options of the servers, the same for all tests of a class */
    ConformanceTestCase(Shape shape, List<String> javaOptions) {
        super(shape, javaOptions);
    }

    final Shape shape() {
        return cluster.shape();
    }

    /** Returns the first server. */
    final ServerProcess server() {
        return cluster.servers().get(0);
    }

    /** Opens a session on the first server. The test must disconnect it. */
    final RawClient raw() throws IOException {
        return raw(server());
    }

    /** Opens a session on a server. The test must disconnect it. */
    static RawClient raw(ServerProcess server) throws IOException {
        RawClient client = new RawClient(server);
        client.handshake(Clients.TIMEOUT_MILLIS);
        return client;
    }

    /**
     * Returns one server of Synod, and with {@code -Pfull} also one of Apache ZooKeeper. {@code -Dsynod.it.products} selects
     * other products.
     */
    static List<Shape> standalone() {
        return of(1);
    }

    /** Returns an ensemble of three servers for each product. */
    static List<Shape> ensembles() {
        return of(3);
    }

    /** Returns one server and an ensemble of three servers for each product. */
    static List<Shape> all() {
        return of(1, 3);
    }

    private static List<Shape> of(int... sizes) {
        List<Shape> shapes = new ArrayList<>();
        for (Product product : Product.tested(System.getProperty("synod.it.conformance", "synod"))) {
            for (int size : sizes) {
                shapes.add(new Shape(product, size));
            }
        }
        return shapes;
    }
}
