package synod.service.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.keeper.Listings;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.watch.MissedEvents;
import synod.service.zookeeper.watch.RecentChanges;
import synod.service.zookeeper.watch.WatchFilter;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Paths;
import synod.tree.RearmedWatches;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Compares the meter with the code that really runs. */
class WorkMeterTest {
    private static final int ZNODES = 10_000;
    private static final long SESSION = 9;
    private static final Bytes PARENT = Paths.of("/many");

    /** Work on a znode with many ephemeral children. Returns the steps that the meter has seen. */
    abstract static class OnManyChildren implements ExecutedSteps.Scenario {
        final Tree tree = new Tree();
        final RecentChanges past = new RecentChanges(0, 2 * ZNODES);
        long zxid;

        @Override
        public LongSupplier get() {
            create(PARENT, CreateMode.PERSISTENT);
            for (int i = 0; i < ZNODES; i++) {
                create(Paths.of("/many/child-" + i), CreateMode.EPHEMERAL);
            }
            prepare();
            return () -> {
                tree.work().endTurn();
                work();
                return tree.work().ofTurn();
            };
        }

        void create(Bytes path, CreateMode mode) {
            execute(new Request.Create(path, null, Acl.OPEN, mode, false));
        }

        void execute(Request request) {
            Changes changes = new Changes();
            tree.execute(request, new Caller(SESSION, List.of()), ++zxid, 1, changes);
            past.add(changes);
        }

        /** Returns the number of events. */
        int reconnect(String plain, String recursive) {
            int[] events = {0};
            RearmedWatches lists = new RearmedWatches(
                    List.of(), List.of(), List.of(), List.of(Paths.of(plain)), List.of(Paths.of(recursive)));
            MissedEvents.tell(tree, past, 1, 1, lists, WatchFilter.NONE, (id, type, path, at) -> events[0]++);
            return events[0];
        }

        void prepare() {}

        abstract void work();
    }

    public static final class SessionEnd extends OnManyChildren {
        @Override
        void work() {
            tree.closeSession(SESSION, ++zxid, 1, new Changes());
        }
    }

    public static final class RecursiveDelete extends OnManyChildren {
        @Override
        void work() {
            execute(new Request.DeleteRecursive(PARENT, -1));
        }
    }

    public static final class RecursiveList extends OnManyChildren {
        @Override
        void work() {
            new Listings(tree, Long.MAX_VALUE).measure(new ClientRequest.ListDescendants(PARENT, -1), List.of());
        }
    }

    public static final class NewQuota extends OnManyChildren {
        @Override
        void prepare() {
            create(Paths.of("/zookeeper/quota/many"), CreateMode.PERSISTENT);
        }

        @Override
        void work() {
            create(Paths.of("/zookeeper/quota/many/zookeeper_stats"), CreateMode.PERSISTENT);
        }
    }

    public static final class SmallSessionsEnd extends OnManyChildren {
        @Override
        void work() {
            for (int i = 1; i <= ZNODES; i++) {
                tree.closeSession(SESSION + i, ++zxid, 1, new Changes());
            }
        }
    }

    public static final class LongData extends OnManyChildren {
        @Override
        void work() {
            execute(new Request.SetData(PARENT, Bytes.wrap(new byte[1 << 20]), -1));
        }
    }

    public static final class FirstReconnect extends OnManyChildren {
        @Override
        void work() {
            reconnect("/", "/quiet");
        }
    }

    public static final class LaterReconnect extends OnManyChildren {
        @Override
        void prepare() {
            create(Paths.of("/quiet"), CreateMode.PERSISTENT);
            reconnect("/a", "/b");
        }

        @Override
        void work() {
            // The plain watch is on an ancestor of all changes, but only one is of its children.
            assertThat(reconnect("/", "/quiet")).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                SessionEnd.class,
                RecursiveDelete.class,
                RecursiveList.class,
                NewQuota.class,
                SmallSessionsEnd.class,
                LongData.class,
                FirstReconnect.class
            })
    @Tag("full")
    void seesTheWorkThatGrowsWithTheData(Class<? extends ExecutedSteps.Scenario> scenario)
            throws ReflectiveOperationException {
        ExecutedSteps.Count count = ExecutedSteps.of(scenario);

        assertThat(count.executed()).isBetween((long) ZNODES, 64 * count.result());
        assertThat(count.executed()).as("linear").isLessThan(1_500L * ZNODES);
    }

    @Test
    void aReconnectSkipsTheChangesThatItDoesNotWatch() throws ReflectiveOperationException {
        assertThat(ExecutedSteps.of(LaterReconnect.class).executed()).isLessThan(4 * ZNODES);
    }

    @Test
    void aStepThatNeverEndsStopsReporting() {
        WorkMeter meter = new WorkMeter();
        int[] reports = {0};
        meter.onLongStep(() -> reports[0]++);

        for (int i = 0; i < 100_000; i++) {
            meter.add(WorkMeter.TURN);
        }
        assertThat(reports[0]).isEqualTo(1_500);

        meter.endTurn();
        meter.add(WorkMeter.LONG_STEP_TURNS * WorkMeter.TURN);
        assertThat(reports[0]).isEqualTo(1_501);
    }
}
