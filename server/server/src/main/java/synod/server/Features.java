package synod.server;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import synod.feature.Feature;
import synod.feature.audit.AuditFeature;
import synod.feature.backup.BackupFeature;
import synod.feature.clients.ClientsFeature;
import synod.feature.console.ConsoleFeature;
import synod.feature.doctor.DoctorFeature;
import synod.feature.flow.FlowFeature;
import synod.feature.jmx.JmxFeature;
import synod.feature.kubernetes.KubernetesFeature;
import synod.feature.locks.LocksFeature;
import synod.feature.members.MembersFeature;
import synod.feature.migration.MigrationFeature;
import synod.feature.mirror.MirrorFeature;
import synod.feature.symptoms.SymptomsFeature;
import synod.feature.tokens.TokensFeature;
import synod.feature.zookeeper.ZooKeeperFeature;
import synod.server.config.KeyGroup;
import synod.server.config.ZooConfig;
import synod.server.metrics.Metric;
import synod.server.metrics.MetricNames;

/**
 * The features of a server. Its keys, routes and metrics are derived from this list.
 *
 * <p>{@code ServiceLoader} would need no list, but it hides the order, and a test could not give one server a further feature.
 */
public record Features(List<Feature> all) {
    /** The features of a release. They open in this order, and close in the opposite one. */
    public static final Features ALL = new Features(List.of(
            new AuditFeature(),
            new ZooKeeperFeature(),
            new BackupFeature(),
            new MembersFeature(),
            new KubernetesFeature(),
            new MigrationFeature(),
            new FlowFeature(),
            new MirrorFeature(),
            new LocksFeature(),
            new ClientsFeature(),
            new SymptomsFeature(),
            new TokensFeature(),
            new ConsoleFeature(),
            new DoctorFeature()));

    /** The features of a server that has a process to itself. The names of beans are global, so an embedded one has none. */
    public static final Features OF_OWN_PROCESS = ALL.with(new JmxFeature());

    public Features {
        all = List.copyOf(all);
    }

    /** Returns a longer list. */
    public Features with(Feature added) {
        return new Features(Stream.concat(all.stream(), Stream.of(added)).toList());
    }

    /** Returns the keys of all features. The last group refuses those that the configured protocol cannot serve. */
    public List<KeyGroup<?>> keys() {
        List<KeyGroup<?>> groups = new ArrayList<>();
        all.forEach(feature -> groups.add(feature.keys()));
        groups.add(refusals().ofKeys());
        return groups;
    }

    /** Returns a reader of configurations that knows the keys of all features. */
    public ZooConfig parser() {
        return new ZooConfig(keys());
    }

    /** Returns all metrics of a server. */
    List<Metric> metrics() {
        return Stream.concat(MetricNames.all().stream(), all.stream().flatMap(feature -> feature.metrics().stream()))
                .toList();
    }

    Refusals refusals() {
        return new Refusals(
                all.stream().flatMap(feature -> feature.needs().stream()).toList());
    }
}
