package synod.server.config;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.config.PropertiesText.Entry;

/** The configuration keys of ZooKeeper's metrics providers, {@code metricsProvider.}. */
final class MetricsKeys {
    private static final String PROMETHEUS = "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";

    /** ZooKeeper's providers without a port. Their metrics are always available from {@code mntr}. */
    private static final Set<String> WITHOUT_PORT = Set.of(
            "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider",
            "org.apache.zookeeper.metrics.impl.NullMetricsProvider");

    private static final Key<String> PROVIDER = Key.text(
                    "metricsProvider.className",
                    "",
                    "opens a second port for `/metrics`, if the class is ZooKeeper's `PrometheusMetricsProvider`")
            .fileOnly();
    private static final Key<String> HOST = Key.text("metricsProvider.httpHost", "0.0.0.0", "address for metrics")
            .fileOnly()
            .defaultIs("all addresses");
    private static final Key<Integer> PORT =
            Key.port("metricsProvider.httpPort", 7000, "port for metrics").fileOnly();
    private static final Key<Boolean> WITH_JVM = Key.flag(
                    "metricsProvider.exportJvmInfo", true, "includes the metrics of the Java process at that port")
            .fileOnly();

    static final List<Key<?>> KEYS = List.of(PROVIDER, HOST, PORT, WITH_JVM);

    private final ConfigurationValues values;

    MetricsKeys(ConfigurationValues values) {
        this.values = values;
    }

    /** Returns the settings; null if the configuration does not name ZooKeeper's Prometheus provider. */
    @Nullable
    MetricsSettings settings() {
        Entry provider = values.find(PROVIDER);
        String host = values.get(HOST);
        int port = values.get(PORT);
        boolean withJvm = values.get(WITH_JVM);
        if (provider == null) {
            values.warnIfGiven(List.of(HOST, PORT, WITH_JVM), "has no effect without " + PROVIDER);
            return null;
        }
        if (!provider.value().equals(PROMETHEUS)) {
            if (!WITHOUT_PORT.contains(provider.value())) {
                values.warn("metricsProvider.className=" + provider.value()
                        + " has no effect: Synod does not load classes of others. /metrics at the admin port has all"
                        + " metrics");
            }
            return null;
        }
        return new MetricsSettings(new HostPort("0.0.0.0".equals(host) ? "" : host, port), withJvm);
    }
}
