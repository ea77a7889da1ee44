package synod.server;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.server.PropertiesText.Entry;

/** Reader for the configuration keys of ZooKeeper's metrics providers, {@code metricsProvider.}. */
final class MetricsKeys {
    private static final String PROMETHEUS = "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";

    /** ZooKeeper's providers without a port. Their metrics are always available from {@code mntr}. */
    private static final Set<String> WITHOUT_PORT = Set.of(
            "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider",
            "org.apache.zookeeper.metrics.impl.NullMetricsProvider");

    private static final int DEFAULT_PORT = 7000;

    private final ConfigurationValues values;

    MetricsKeys(ConfigurationValues values) {
        this.values = values;
    }

    /** Returns the settings; null if the configuration does not name ZooKeeper's Prometheus provider. */
    @Nullable
    MetricsSettings settings() {
        Entry provider = values.find("metricsProvider.className");
        String host = values.text("metricsProvider.httpHost", "0.0.0.0");
        int port = values.exactNumber("metricsProvider.httpPort", DEFAULT_PORT, 0, 0xffff);
        boolean withJvm = values.flag("metricsProvider.exportJvmInfo", true);
        if (provider == null) {
            for (String key : List.of("httpHost", "httpPort", "exportJvmInfo")) {
                if (values.find("metricsProvider." + key) != null) {
                    values.warn("metricsProvider." + key + " has no effect without metricsProvider.className");
                }
            }
            return null;
        }
        if (!provider.value().equals(PROMETHEUS)) {
            if (!WITHOUT_PORT.contains(provider.value())) {
                values.warn("metricsProvider.className=" + provider.value()
                        + " has no effect: Synod does not load classes of others. /metrics at the HTTP port has all"
                        + " metrics");
            }
            return null;
        }
        return new MetricsSettings(new HostPort("0.0.0.0".equals(host) ? "" : host, port), withJvm);
    }
}
