package synod.service.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.registry.Ruling;
import synod.service.locks.state.LockCell;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHold.Mode;
import synod.service.locks.state.LockStatus;
import synod.service.outcomes.state.OutcomeRegistry;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.session.PasswordHash;
import synod.service.zookeeper.session.SessionTimers;
import synod.service.zookeeper.session.Sessions;
import synod.service.zookeeper.tree.Changes;
import synod.service.zookeeper.tree.FencePaths;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.watch.WatchFilter;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.WatchKind;

/** An operation costs about the same, however many other entries a table has. */
@Tag("full")
class LargeTablesTest {
    private static final int SMALL = 200;
    private static final int LARGE = 4_000;
    private static final int ROUNDS = 50;

    /** Changes a small table and a large one in the same way. */
    abstract static class Churn implements ExecutedSteps.Scenario {
        final Tree tree = new Tree();
        final Watches watches = new Watches();
        long zxid;
        private int next;

        /** Returns the steps for the large table in percent of those for the small one. */
        @Override
        public LongSupplier get() {
            prepare();
            long small = stepsAfterAdding(SMALL);
            long large = stepsAfterAdding(LARGE);
            return () -> 100 * large / small;
        }

        private long stepsAfterAdding(int entries) {
            int oldest = next;
            for (int i = 0; i < entries; i++) {
                add(next++);
            }
            long before = ExecutedSteps.soFar();
            for (int i = 0; i < ROUNDS; i++) {
                remove(oldest + i);
                add(next++);
                add(next++);
                use();
            }
            return ExecutedSteps.soFar() - before;
        }

        void prepare() {}

        abstract void add(int number);

        abstract void remove(int number);

        void use() {}

        void create(String path) {
            create(path, "", Acl.OPEN, CreateMode.PERSISTENT, 1);
        }

        void create(String path, String data, List<Acl> acl, CreateMode mode, long session) {
            execute(new Request.Create(Paths.of(path), Paths.of(data), acl, mode, false), session);
        }

        void delete(String path) {
            execute(new Request.Delete(Paths.of(path), -1), 1);
        }

        void execute(Request request, long session) {
            Changes changes = new Changes();
            Caller caller = new Caller(session, List.of(Identity.of("super", "")));
            assertThat(tree.execute(request, caller, ++zxid, 1, changes)).isNotInstanceOf(Reply.Failed.class);
            watches.trigger(changes, WatchFilter.NONE, (id, type, path, at) -> {});
        }
    }

    public static final class Acls extends Churn {
        @Override
        void add(int number) {
            Acl own = new Acl(Acl.READ, Paths.of("digest"), Paths.of(number + ":hash"));
            create("/n" + number, "", List.of(own), CreateMode.PERSISTENT, 1);
        }

        @Override
        void remove(int number) {
            delete("/n" + number);
        }
    }

    public static final class Ephemerals extends Churn {
        @Override
        void add(int number) {
            create("/n" + number, "", Acl.OPEN, CreateMode.EPHEMERAL, number + 1L);
        }

        @Override
        void remove(int number) {
            tree.closeSession(number + 1L, ++zxid, 1, new Changes());
        }
    }

    public static final class Containers extends Churn {
        @Override
        void add(int number) {
            create("/n" + number, "", Acl.OPEN, CreateMode.CONTAINER, 1);
        }

        @Override
        void remove(int number) {
            delete("/n" + number);
        }
    }

    public static final class Quotas extends Churn {
        @Override
        void add(int number) {
            create("/zookeeper/quota/n" + number);
            create("/zookeeper/quota/n" + number + "/zookeeper_limits");
            create("/zookeeper/quota/n" + number + "/zookeeper_stats");
            create("/n" + number);
        }

        @Override
        void remove(int number) {
            delete("/n" + number);
            delete("/zookeeper/quota/n" + number + "/zookeeper_limits");
        }
    }

    public static final class Guards extends Churn {
        @Override
        void prepare() {
            create("/synod");
            create("/synod/guards");
        }

        @Override
        void add(int number) {
            create("/synod/guards/n" + number, "/lock" + number, Acl.OPEN, CreateMode.PERSISTENT, 1);
        }

        @Override
        void remove(int number) {
            assertThat(isUsed("/lock" + number)).isTrue();
            delete("/synod/guards/n" + number);
            assertThat(isUsed("/lock" + number)).isFalse();
        }

        private boolean isUsed(String lock) {
            return FencePaths.isUsed(tree, FencePaths.of(Paths.of(lock)), false);
        }
    }

    public static final class WatchedPaths extends Churn {
        @Override
        void add(int number) {
            watches.add(WatchKind.DATA, Paths.of("/n" + number), number);
        }

        @Override
        void remove(int number) {
            create("/n" + number);
            watches.removeConnection(number);
        }
    }

    public static final class WatchersOfParent extends Churn {
        @Override
        void prepare() {
            create("/app");
            create("/app/child");
            watches.add(WatchKind.PERSISTENT_RECURSIVE, Paths.of("/other"), -1);
        }

        @Override
        void add(int number) {
            watches.add(WatchKind.DATA, Paths.of("/app"), number);
        }

        @Override
        void remove(int number) {
            watches.removeConnection(number);
        }

        @Override
        void use() {
            execute(new Request.SetData(Paths.of("/app/child"), Bytes.EMPTY, -1), 1);
        }
    }

    public static final class OpenSessions extends Churn {
        private final Sessions sessions = new Sessions(Paths.of("secret"));
        private final SessionTimers timers = new SessionTimers(1_000_000, 1_000_000);
        private final long[] ids = new long[2 * LARGE];

        @Override
        void add(int number) {
            ids[number] = sessions.create(10_000, number, ++zxid, 7, PasswordHash.NONE);
            timers.add(ids[number], 10_000, 0);
        }

        @Override
        void remove(int number) {
            assertThat(sessions.close(ids[number], ++zxid)).isTrue();
            timers.remove(ids[number]);
        }
    }

    public static final class Locks extends Churn {
        private final LockCell cell = new LockCell();
        private final long[] sessions = new long[2 * LARGE];
        private final long[] files = new long[2 * LARGE];

        @Override
        void add(int number) {
            sessions[number] = cell.open("x509:CN=" + number);
            files[number] = cell.create(sessions[number], "/n" + number, "");
            assertThat(cell.acquire(sessions[number], files[number], Mode.EXCLUSIVE))
                    .isEqualTo(LockStatus.OK);
        }

        @Override
        void remove(int number) {
            cell.apply(new LockCommand.EndSession(sessions[number], false));
            assertThat(cell.apply(new LockCommand.Delete(sessions[number + 1], files[number])))
                    .isEqualTo(LockStatus.OK);
        }
    }

    public static final class Outcomes extends Churn {
        private final OutcomeRegistry registry = new OutcomeRegistry(RegistryLimits.USUAL, session -> true);
        private final EpochId epoch =
                send(new RegistryCommand.Open("manager", 5)).epochs().get(0).id();

        @Override
        void add(int number) {
            List<BranchRecord> branches = List.of(new BranchRecord(0, "database", BranchState.PENDING, ""));
            assertThat(send(new RegistryCommand.Decide(new GlobalId(epoch, number), branches))
                            .rulings())
                    .containsExactly(Ruling.COMMITTED);
        }

        @Override
        void remove(int number) {
            send(new RegistryCommand.Forget(new GlobalId(epoch, number), "database", ""));
        }

        private RegistryReply send(RegistryCommand command) {
            return registry.execute(new RegistryRequest("bank", command), 1, 9, 0);
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Acls.class,
                Ephemerals.class,
                Containers.class,
                Quotas.class,
                Guards.class,
                WatchedPaths.class,
                WatchersOfParent.class,
                OpenSessions.class,
                Locks.class,
                Outcomes.class
            })
    void twentyTimesTheEntriesCostLessThanTwiceTheSteps(Class<? extends ExecutedSteps.Scenario> scenario)
            throws ReflectiveOperationException {
        assertThat(ExecutedSteps.of(scenario).result()).isLessThan(200);
    }
}
