package synod.it.cluster;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;

/**
 * Prints the logs of the servers when a test fails, and removes the folders of tests that passed. {@link #shared} keeps
 * servers that the tests of a class share until the end of the class.
 */
public final class ClusterLogs implements AfterEachCallback, AfterAllCallback {
    private static final int LINES = 60;

    private static final List<Cluster> OPENED = new ArrayList<>();
    private static final Map<Shape, Cluster> SHARED = new LinkedHashMap<>();

    static synchronized void opened(Cluster cluster) {
        OPENED.add(cluster);
    }

    /**
     * Returns servers of this shape with the usual settings. The first test of a class starts them.
     *
     * @param javaOptions further options of the servers' JVMs, the same for all tests of a class
     */
    public static synchronized Cluster shared(Shape shape, List<String> javaOptions) {
        Cluster cluster = SHARED.get(shape);
        if (cluster == null) {
            cluster = Cluster.start(shape, 500, List.of(), javaOptions);
            SHARED.put(shape, cluster);
        }
        return cluster;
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
        synchronized (ClusterLogs.class) {
            SHARED.clear();
            List<Executable> ends =
                    OPENED.stream().<Executable>map(cluster -> cluster::discard).toList();
            OPENED.clear();
            Assertions.assertAll(ends);
        }
    }

    private static void finish(Cluster cluster, boolean failed) {
        if (failed) {
            cluster.close();
        } else {
            cluster.discard();
        }
    }
}
