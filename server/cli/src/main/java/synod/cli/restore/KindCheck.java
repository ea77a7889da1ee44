package synod.cli.restore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.CreateOptions;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.service.zookeeper.restore.RestorePlan;
import synod.service.zookeeper.restore.RestoreStep;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Lifetime;
import synod.tree.Stat;

/**
 * Compares the kinds of saved and existing znodes: persistent, container or TTL. No write changes a kind.
 *
 * @param hasKinds false if a saved znode that looks persistent may have had another kind
 */
record KindCheck(VerbContext context, Map<String, SavedZnode> saved, boolean hasKinds, PresentTree present) {
    private static final String EFFECT = "the server deletes it with the restored data after its last child";

    /** Warns of each znode that is known to have another kind than the saved one, and returns their number. */
    int warnOfDifferences() {
        int differences = 0;
        for (Map.Entry<String, SavedZnode> each : saved.entrySet()) {
            long wanted = each.getValue().lifetime();
            Long found = present.lifetimes().get(each.getKey());
            if (found != null && found != wanted && !Lifetime.isSession(found) && isKnown(wanted)) {
                differences++;
                context.warn(HumanText.inline(each.getKey()) + " is " + kind(found) + " now, "
                        + (Lifetime.isLapsing(found) ? "so " + EFFECT + ". It" : "but") + " was saved as "
                        + kind(wanted)
                        + ". Stop the owners of its children, delete it, and repeat the command");
            }
        }
        return differences;
    }

    private boolean isKnown(long savedLifetime) {
        return hasKinds || Lifetime.isLapsing(savedLifetime);
    }

    private static String kind(long lifetime) {
        if (Lifetime.hasTtl(lifetime)) {
            return "a znode with a TTL of " + Lifetime.ttlMillis(lifetime) + " ms";
        }
        return Lifetime.isContainer(lifetime) ? "a container" : "a persistent znode";
    }

    /** Warns of restored data that a container could take with it, where one side does not tell the kind. */
    void warnOfContainers(List<RestoreStep> changes) {
        List<String> unknown = new ArrayList<>();
        for (String path : endangered(changes)) {
            Long found = present.lifetimes().get(path);
            if (found == null) {
                unknown.add(path);
            } else if (Lifetime.isContainer(found) && !hasKinds) {
                context.warn(HumanText.inline(path) + " is a container now, so " + EFFECT
                        + ". Stop the owners of its children, delete it, and repeat the command");
            }
        }
        if (!unknown.isEmpty()) {
            int more = unknown.size() - 1;
            context.warn("if " + HumanText.inline(unknown.getFirst()) + (more > 0 ? " or " + more + " more" : "")
                    + " is a container now, " + EFFECT + ". This server does not report the kind of a znode");
        }
    }

    /** Returns the znodes that get data, have had children, and get no child that would keep a container alive. */
    private List<String> endangered(List<RestoreStep> changes) {
        Set<String> parents = saved.keySet().stream().map(RestorePlan::parentOf).collect(Collectors.toSet());
        Map<String, Stat> stats = present.stats();
        return changes.stream()
                .filter(step -> step.action() == RestoreStep.Action.SET)
                .map(RestoreStep::path)
                .filter(path -> !parents.contains(path)
                        && !Lifetime.isLapsing(
                                Objects.requireNonNull(saved.get(path)).lifetime())
                        && Objects.requireNonNull(stats.get(path)).cversion() != 0)
                .toList();
    }

    /** Fails before the first write if the server would refuse a znode with a TTL halfway. */
    void requireTtlSupport(List<RestoreStep> changes) throws InterruptedException {
        RestoreStep first = changes.stream()
                .filter(step -> step.action() == RestoreStep.Action.CREATE
                        && Lifetime.hasTtl(step.znode().lifetime()))
                .findFirst()
                .orElse(null);
        try {
            if (first != null) {
                // A server checks the kind before it refuses the empty ACL, so this request never creates a znode.
                context.client()
                        .call(Call.create(
                                first.path(), null, List.of(), CreateOptions.PERSISTENT.withTtl(Duration.ofMillis(1))));
            }
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.UNIMPLEMENTED) {
                throw e;
            }
        }
    }
}
