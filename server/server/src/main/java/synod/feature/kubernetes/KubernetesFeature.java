package synod.feature.kubernetes;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.replica.Status;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.InvalidServersException;
import synod.replica.members.list.ServerEdit;
import synod.replica.members.list.ServerList;
import synod.server.config.Key;
import synod.server.config.KeyGroup;
import synod.server.loop.NodeView;
import synod.server.process.RateLimitedLog;

/** Lets the leader follow the replicas of a StatefulSet, whoever changes them. The pods that leave keep running until it has done so. */
public final class KubernetesFeature implements Feature {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long POLL_SECONDS = 2;

    /** A server that needs longer to catch up stays a learner, and the next attempt continues with it. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final Key<String> NAME = Key.text(
            "synod.kubernetes.statefulSet",
            "",
            "the leader adds and removes members as the replicas of this StatefulSet change. The chart sets it");
    private static final KeyGroup<String> KEYS = new KeyGroup<>(List.of(NAME), (values, basics) -> {
        String name = values.get(NAME);
        if (!name.matches("[-a-z0-9.]*")) {
            values.problem(NAME + " must be the name of a StatefulSet, not \"" + name + "\"");
        }
        return name;
    });

    @Override
    public KeyGroup<?> keys() {
        return KEYS;
    }

    @Override
    public OpenFeature open(FeatureContext context) {
        String name = context.configuration().get(KEYS);
        return name.isEmpty() ? OpenFeature.OFF : new Follower(context, name);
    }

    // Ignore the futures: the tasks end with their threads.
    @SuppressWarnings("FutureReturnValueIgnored")
    private static final class Follower implements OpenFeature {
        private final FeatureContext context;
        private final String name;
        private final StatefulSet set;
        private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread created = new Thread(task, "synod-kubernetes");
            created.setDaemon(true);
            return created;
        });

        /** For the event loop only. */
        private final RateLimitedLog lines = new RateLimitedLog(TimeUnit.MINUTES.toNanos(1));

        private volatile boolean isLeading;

        Follower(FeatureContext context, String name) {
            this.context = context;
            this.name = name;
            this.set = new StatefulSet(name);
        }

        @Override
        public void onStarted() {
            thread.scheduleWithFixedDelay(this::poll, 0, POLL_SECONDS, TimeUnit.SECONDS);
        }

        private void poll() {
            context.loop().execute(() -> isLeading = leads());
            if (!isLeading) {
                return;
            }
            try {
                int replicas = set.replicas();
                context.loop()
                        .execute(() -> context.node().changeMembers((changes, now) -> follow(changes, now, replicas)));
            } catch (IOException | IllegalArgumentException e) {
                context.loop()
                        .execute(() ->
                                warn("cannot read the replicas, so the members stay as they are: " + e.getMessage()));
            }
        }

        private boolean leads() {
            Status status = context.node().status();
            return status != null && context.node().self().equals(status.leader());
        }

        private void follow(MemberChanges changes, long now, int replicas) {
            NodeView node = context.node();
            ServerList wanted = WantedMembers.of(changes.servers(), name, replicas, node::isLinked);
            if (wanted.equals(changes.servers()) || changes.isBusy() || changes.openChange(now) != null) {
                return;
            }
            try {
                ServerEdit.check(wanted);
            } catch (InvalidServersException e) {
                warn("cannot follow " + replicas + " replicas: " + e.getMessage());
                return;
            }
            String voters =
                    wanted.voters().stream().map(id -> id.value()).toList().toString();
            if (lines.allows(voters + changes.version(), System.nanoTime()) >= 0) {
                log.info("the StatefulSet {} has {} replicas: changing the voters to {}", name, replicas, voters);
            }
            changes.beginSteadily(now, wanted, PATIENCE_NANOS, outcome -> {
                if (outcome == MemberChanges.Outcome.NO_QUORUM) {
                    warn("the voters " + voters + " are not connected, or have not caught up yet. Trying again");
                }
            });
        }

        private void warn(String text) {
            if (lines.allows(text, System.nanoTime()) >= 0) {
                log.warn("StatefulSet {}: {}", name, text);
            }
        }

        @Override
        public void close() {
            thread.shutdownNow();
        }
    }
}
