package synod.feature.jmx;

import java.lang.management.ManagementFactory;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import javax.management.MBeanServerFactory;
import org.jspecify.annotations.Nullable;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.server.process.Background;
import synod.server.state.PublishedState;

/**
 * Keeps ZooKeeper's beans in the MBean server of the process. Their names are global, so it is only for a server that has a process to
 * itself.
 *
 * <p>Creating the MBean server takes time and memory. So the beans appear only if the process has an agent, or when a tool has
 * created that server. A thread of this feature does the work, after the start of the server.
 */
public final class JmxFeature implements Feature {
    private static final long LOOK_MILLIS = 1_000;

    @Override
    public OpenFeature open(FeatureContext context) {
        Open open = new Open(context);
        context.state().onEach(open::onState);
        return open;
    }

    private static boolean hasBeanServer() {
        return !MBeanServerFactory.findMBeanServer(null).isEmpty();
    }

    private static boolean isMonitored() {
        return hasBeanServer()
                || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(option -> option.startsWith("-javaagent:"));
    }

    private static final class Open implements OpenFeature {
        private final FeatureContext context;
        private final Background thread = new Background("synod-jmx");
        private final long startedMillis = System.currentTimeMillis();
        private volatile @Nullable ScheduledFuture<?> search;

        /** For the event loop only. */
        private boolean hasLooked;

        /** Null until a monitor is found. */
        private volatile @Nullable RegisteredBeans beans;

        Open(FeatureContext context) {
            this.context = context;
        }

        @Override
        public void onStarted() {
            search = context.sockets().every(LOOK_MILLIS, TimeUnit.MILLISECONDS, this::search);
        }

        /** The JVM has no event for a tool that attaches. Its options never change, so later looks need only the list of bean servers. */
        private void search() {
            if (!hasLooked || hasBeanServer()) {
                hasLooked = true;
                thread.execute(this::lookForMonitor);
            }
        }

        private void lookForMonitor() {
            if (beans == null && isMonitored()) {
                endSearch();
                beans = new RegisteredBeans(
                        ManagementFactory.getPlatformMBeanServer(), new ZooKeeperBeans(context, startedMillis));
                context.state().start();
            }
        }

        private void endSearch() {
            ScheduledFuture<?> running = search;
            if (running != null) {
                running.cancel(false);
            }
        }

        /** Runs on the event loop. */
        private void onState(PublishedState state) {
            RegisteredBeans registered = beans;
            if (registered != null) {
                BeanValues values = new BeanValues(state, context.node().membershipText());
                thread.execute(() -> registered.show(values));
            }
        }

        /** Removes the beans, because the process may start another server. */
        @Override
        public void close() {
            endSearch();
            thread.closeAndWait();
            context.state().close();
            RegisteredBeans registered = beans;
            if (registered != null) {
                registered.close();
            }
        }
    }
}
