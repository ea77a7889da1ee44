package synod.testkit;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;

/**
 * Prints the logs of the servers when a test fails, and removes the folders of tests that passed. {@link #shared} keeps
 * servers that the tests of a class share until the end of the class, or longer with {@link SharesServers}.
 */
public final class ClusterLogs implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final int LINES = 60;

    private static final List<Cluster> OPENED = new ArrayList<>();
    private static final Map<Kind, Cluster> SHARED = new LinkedHashMap<>();

    /** The users of the shared servers: the name of a test class, or of a package. */
    private static final AtomicReference<String> USERS = new AtomicReference<>("");

    private record Kind(String users, Shape shape, List<String> javaOptions) {}

    static synchronized void opened(Cluster cluster) {
        OPENED.add(cluster);
    }

    /**
     * Returns servers of this shape with the usual settings. The first test that needs them starts them.
     *
     * @param javaOptions further options of the servers' JVMs, the same for all tests of a class
     */
    public static synchronized Cluster shared(Shape shape, List<String> javaOptions) {
        return SHARED.computeIfAbsent(
                new Kind(String.valueOf(USERS.get()), shape, javaOptions),
                absent -> Cluster.start(shape, 500, Cluster.USUAL_SETTINGS, javaOptions));
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Class<?> tests = context.getRequiredTestClass();
        USERS.set(tests.isAnnotationPresent(SharesServers.class) ? tests.getPackageName() : tests.getName());
        // JUnit closes this after the last class.
        context.getRoot().getStore(Namespace.GLOBAL).put(ClusterLogs.class, (AutoCloseable) () -> discardExcept(""));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        boolean failed = context.getExecutionException()
                .filter(reason -> !(reason instanceof TestAbortedException))
                .isPresent();
        synchronized (ClusterLogs.class) {
            // A secret in one log must not leave the servers of other clusters running.
            List<Executable> ends = new ArrayList<>();
            Iterator<Cluster> opened = OPENED.iterator();
            while (opened.hasNext()) {
                Cluster cluster = opened.next();
                if (failed) {
                    System.err.println(cluster.logTails(LINES));
                }
                if (!SHARED.containsValue(cluster)) {
                    opened.remove();
                    ends.add(() -> finish(cluster, failed));
                }
            }
            Assertions.assertAll(ends);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        discardExcept(context.getRequiredTestClass().getPackageName());
    }

    /** Discards all servers, except those that the classes of this package share. Idle servers would slow down other tests. */
    private static synchronized void discardExcept(String users) {
        SHARED.keySet().removeIf(kind -> !kind.users().equals(users));
        List<Cluster> unused = OPENED.stream()
                .filter(cluster -> !SHARED.containsValue(cluster))
                .toList();
        OPENED.removeAll(unused);
        Assertions.assertAll(unused.stream().<Executable>map(cluster -> cluster::discard));
    }

    private static void finish(Cluster cluster, boolean failed) {
        if (failed) {
            cluster.close();
        } else {
            cluster.discard();
        }
    }
}
