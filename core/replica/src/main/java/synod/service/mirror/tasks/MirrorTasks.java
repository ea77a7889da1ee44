package synod.service.mirror.tasks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.CommandLog;
import synod.replica.log.OrderedLog;
import synod.replica.log.ServerStart;
import synod.replica.log.ServerTask;
import synod.replica.log.Service;
import synod.replica.log.ServingMode;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.ShippingObserver;
import synod.service.mirror.state.ShippingState;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.TreeChunk;
import synod.service.zookeeper.clients.ZooKeeperClients;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.tree.Paths;

/**
 * All tasks of log shipping on one server. Without mirrors and subscribers it has no timer and does no work. Call the methods within
 * a batch of inputs of the replica. Callbacks run in a later batch, unless the replica ends before.
 */
public final class MirrorTasks implements ServerTask {
    /** The number under which the replica lists this object. It is not stored anywhere. */
    public static final int ID = Service.LAST_ID;

    private static final long STEP_NANOS = 100 * TaskContext.MILLISECOND;

    /** The minimum distance of two batches for a waiting mirror. It keeps the cost per write low. */
    private static final long BATCH_NANOS = 10 * TaskContext.MILLISECOND;

    /** A source takes writes again if a mirror has not confirmed its pause within this time. */
    private static final long PAUSE_NANOS = 10 * TaskContext.SECOND;

    private final TaskContext context;
    private final SemiSync semiSync;
    private final List<DumpTask> dumps = new ArrayList<>();
    private final TreeMap<String, RunningMirror> mirrors = new TreeMap<>();
    private @Nullable ChangeLog changes;
    private long batchNanos = TaskContext.SECOND;
    private List<Long> generations = List.of();
    private List<SourceFence> fences = List.of();
    private long resumeAt;

    /**
     * Connects the tasks to the ZooKeeper service, before the journal is replayed.
     *
     * @param logs returns the log for the id of a service
     */
    public MirrorTasks(
            ZooKeeperCommands commands,
            ZooKeeperClients clients,
            OrderedLog log,
            IntFunction<CommandLog> logs,
            MirrorPort port,
            Consumer<Note> notes,
            ServerStart start) {
        this.context = new TaskContext(commands, log, logs, port, notes, start);
        this.semiSync = new SemiSync(context, clients.heldReplies());
        Results results = new Results();
        results.onLogRestarted();
        commands.observe(results);
        clients.syncWith((mirror, then) -> {
            RunningMirror running = mirrors.get(mirror.config().name());
            if (running == null) {
                then.accept(false);
            } else {
                running.sync(then);
            }
        });
    }

    /** Takes a link from a mirror or reader that may read everything. Returns the receiver of its messages. */
    public MirrorLink accept(MirrorLink mirror) {
        return accept(mirror, true);
    }

    /** Takes a link as {@link #accept} does, from a mirror that may only end the wait for it, and fence this ensemble once it is promoted. */
    public MirrorLink acceptForFencing(MirrorLink mirror) {
        return accept(mirror, false);
    }

    private MirrorLink accept(MirrorLink mirror, boolean mayRead) {
        DumpTask dump = new DumpTask(context, mirror, mayRead, () -> changes, this::chain);
        dumps.add(dump);
        context.wake(0);
        return dump;
    }

    private List<Long> chain(PathFilter filter) {
        if (mirrors.isEmpty()) {
            return List.of(context.log.ensembleId());
        }
        Stream<Long> earlier = context.state.mirrorsOf(filter::selects).stream()
                .flatMap(mirror -> Stream.ofNullable(mirrors.get(mirror.config().name())))
                .flatMap(running -> running.chain().stream());
        return Stream.concat(earlier, Stream.of(context.log.ensembleId()))
                .distinct()
                .toList();
    }

    /** Submits a command of an operator. {@code then} receives the reason for a refusal, or null. */
    public void submit(ShippingCommand command, Consumer<@Nullable String> then) {
        if (context.isServing) {
            context.submit(command, then);
        } else {
            then.accept("this server has no leader, or is stopping: ask another one");
        }
    }

    /** Begins a promotion that loses nothing. It needs the source, and is cancelled if the source does not answer. */
    public void promote(String name, Consumer<@Nullable String> then) {
        MirrorState mirror = context.state.mirrors().get(name);
        boolean isUnderWay = mirror != null
                && mirror.phase() != MirrorPhase.FOLLOWING
                && !mirror.phase().isWritable();
        if (isUnderWay) {
            then.accept(null);
        } else {
            changePhase(name, MirrorPhase.COMPARING, 0, then);
        }
    }

    /**
     * Begins a promotion without the source.
     *
     * @param acceptedZxid the position that the operator has seen: the received one, or the applied one with {@code asItIs}
     * @param asItIs true to drop the entries that are not applied
     */
    public void promoteWithLoss(String name, long acceptedZxid, boolean asItIs, Consumer<@Nullable String> then) {
        RunningMirror running = mirrors.get(name);
        if (running != null && !asItIs && running.received().zxid() != acceptedZxid) {
            then.accept("the mirror has moved to " + running.received() + ": look at the plan again");
        } else {
            changePhase(name, asItIs ? MirrorPhase.PROMOTED : MirrorPhase.DRAINING, acceptedZxid, then);
        }
    }

    /** Cancels a promotion, unless the mirror takes writes already. A source that is fenced by then stays fenced. */
    public void cancel(String name, Consumer<@Nullable String> then) {
        changePhase(name, MirrorPhase.FOLLOWING, 0, then);
    }

    private void changePhase(String name, MirrorPhase to, long zxid, Consumer<@Nullable String> then) {
        MirrorState mirror = context.state.mirrors().get(name);
        submit(
                new ShippingCommand.Advance(
                        name,
                        mirror == null ? 0 : mirror.attempt(),
                        mirror == null ? MirrorPhase.FOLLOWING : mirror.phase(),
                        to,
                        zxid,
                        to == MirrorPhase.FOLLOWING ? "an operator has cancelled it" : ""),
                then);
    }

    /** Stops keeping the change log for a subscriber, or stops waiting for a mirror after a recovery or a restore. Other fences stay. */
    public void forget(String id, Consumer<@Nullable String> then) {
        submit(Objects.requireNonNullElse(context.state.endOfWaitFor(id), new ShippingCommand.Forget(id)), then);
    }

    /** Makes this whole ensemble read-only. {@link ShippingCommand.Unfence} ends that. */
    public void fence(Consumer<@Nullable String> then) {
        SourceFence last = context.state.fences().get(SourceFence.OPERATOR);
        submit(
                new ShippingCommand.Fence(
                        SourceFence.OPERATOR,
                        last == null ? 1 : last.attempt() + 1,
                        PathFilter.whole(false),
                        SourceFence.Step.FORCE),
                then);
    }

    /** Compares a subtree on this server with the source. The path is that of the source. */
    public void diff(String name, Bytes subtree, Consumer<MirrorDiff> then) {
        RunningMirror running = mirrors.get(name);
        if (running == null || running.mirror.phase().isWritable()) {
            then.accept(new MirrorDiff(List.of(), false, "no mirror " + name + " follows a source"));
        } else {
            running.diff(subtree, then);
        }
    }

    /**
     * Reads some batches of a log. The first one has the entry after a zxid, and may have earlier ones.
     *
     * @param name the mirror whose relay log is read; null for the change log
     * @param then receives no batch at the end of the log, and if the entry is lost
     */
    public void read(@Nullable String name, long afterZxid, Consumer<List<ChangeBatch>> then) {
        RunningMirror running = name == null ? null : mirrors.get(name);
        if (name == null && changes != null) {
            changes.seal();
            changes.batches.read(afterZxid, then);
        } else if (running != null) {
            running.io.relay.read(afterZxid, then);
        } else {
            then.accept(List.of());
        }
    }

    /** Returns the replicated state, for reading. */
    public ShippingState state() {
        return context.state;
    }

    /** Returns the position of this server; none if its ensemble has never shipped a log. */
    public Position position() {
        return context.position();
    }

    /** Returns the time at which this server answers a write. */
    public ShippingStatus.Acknowledgement acknowledgement() {
        return semiSync.state();
    }

    /** Returns the present state. It waits for no disk and no network. */
    public ShippingStatus status() {
        return new ShippingStatus(
                context.position(),
                changes == null ? Position.NONE : changes.batches.first(),
                changes == null ? 0 : changes.batches.bytes(),
                dumps.size(),
                semiSync.state(),
                List.copyOf(context.state.subscribers().values()),
                context.state.activeFences(),
                context.locks == null || context.state.isFrozen()
                        ? 0
                        : context.locks.delay().millis(),
                context.state.mirrors().values().stream()
                        .map(mirror -> Objects.requireNonNullElseGet(
                                        mirrors.get(mirror.config().name()), () -> new RunningMirror(context, mirror))
                                .status())
                        .toList());
    }

    @Override
    public void onTick(boolean isFollowed) {
        if (context.now < context.due) {
            return;
        }
        context.runReady();
        context.due = Long.MAX_VALUE;
        updateMirrors();
        semiSync.step();
        batchNanos = neededBatchNanos();
        if (changes != null) {
            changes.step(batchNanos);
        }
        stepDumps();
        if (neededBatchNanos() < batchNanos) {
            // A mirror has caught up in this step.
            context.wake(0);
        }
        mirrors.values().forEach(RunningMirror::step);
        watchFences();
        if (!mirrors.isEmpty() || !fences.isEmpty() || semiSync.state() != ShippingStatus.Acknowledgement.ASYNC) {
            context.wake(STEP_NANOS);
        } else if (changes != null || !dumps.isEmpty()) {
            // A source asks for its urgent steps itself. Each other step adds to the cost of its writes.
            context.wake(TaskContext.SECOND);
        }
    }

    private void stepDumps() {
        dumps.forEach(DumpTask::countMemory);
        for (DumpTask dump : dumps) {
            dump.step();
            dump.countMemory();
        }
        dumps.removeIf(DumpTask::isClosed);
        if (context.readerBytes >= context.settings.readerBytes()) {
            // The first tasks get the memory that becomes free, so they take turns.
            dumps.add(dumps.remove(0));
        }
    }

    /** Returns the time for which the change log collects entries. It is short only if somebody waits for them. */
    private long neededBatchNanos() {
        if (semiSync.state() == ShippingStatus.Acknowledgement.SEMI_SYNC) {
            return 0;
        }
        for (DumpTask dump : dumps) {
            if (dump.followsClosely()) {
                return BATCH_NANOS;
            }
        }
        return TaskContext.SECOND;
    }

    /** Starts and stops tasks as the state demands. A server that replays its journal must not delete the files of later generations. */
    private void updateMirrors() {
        if (mirrors.isEmpty()
                && context.state.mirrors().isEmpty()
                && generations.equals(List.of(context.state.logGeneration()))) {
            return;
        }
        for (RunningMirror running : List.copyOf(mirrors.values())) {
            String name = running.mirror.config().name();
            if (context.state.mirrors().get(name) != running.mirror
                    || running.generation != running.mirror.generation()) {
                mirrors.remove(name);
                running.stop();
            }
        }
        if (!context.isServing) {
            return;
        }
        List<Long> current = new ArrayList<>(List.of(context.state.logGeneration()));
        context.state.mirrors().forEach((name, mirror) -> {
            mirrors.computeIfAbsent(name, key -> new RunningMirror(context, mirror));
            if (!mirror.phase().isWritable()) {
                current.add(mirror.generation());
            }
        });
        if (!current.equals(generations) && context.state.isUsed()) {
            generations = current;
            for (MirrorPort.Folder folder : MirrorPort.Folder.values()) {
                context.onDisk(folder, disk -> BatchFiles.keepOnly(disk, current), error -> {
                    if (!error.isEmpty()) {
                        context.warn("cannot delete old files of log shipping: " + error);
                    }
                });
            }
        }
    }

    private static String describe(SourceFence fence) {
        if (fence.awaitedMirror() != null) {
            return "after its recovery or restore, this ensemble serves no clients until the mirror "
                    + fence.awaitedMirror() + " connects, because that one may have been promoted";
        }
        return "writes to "
                + fence.filter().includes().stream().map(Paths::text).toList() + " are "
                + fence.state().name().toLowerCase(Locale.ROOT) + " by " + fence.successor();
    }

    private void watchFences() {
        List<SourceFence> active = context.state.activeFences();
        if (!active.equals(fences)) {
            fences = active;
            resumeAt = context.now + PAUSE_NANOS;
            active.forEach(fence -> context.warn(describe(fence) + ". See synod mirror status"));
        }
        if (context.isLeading && context.now >= resumeAt) {
            resumeAt = context.now + PAUSE_NANOS;
            for (SourceFence fence : active) {
                if (fence.state() == SourceFence.State.PAUSED && fence.awaitedMirror() == null) {
                    context.warn("ending the pause: " + fence.successor() + " has not confirmed it in time");
                    context.submit(fence.resumption(), refusal -> {});
                }
            }
        }
    }

    @Override
    public void advance(long now, long wallMillis) {
        context.now = now;
        context.wallMillis = wallMillis;
    }

    @Override
    public void onReadable(long waiter) {
        context.onReadable(waiter);
    }

    @Override
    public void onServing(ServingMode mode) {
        if (context.isServing != (mode == ServingMode.ALL)) {
            context.isServing = mode == ServingMode.ALL;
            context.wake(0);
        }
    }

    @Override
    public void onLeading(boolean isLeading) {
        context.isLeading = isLeading;
        context.wake(0);
    }

    @Override
    public long deadline() {
        return context.due;
    }

    private final class Results implements ShippingObserver {
        @Override
        public void onEntry(ChangeEntry entry) {
            Objects.requireNonNull(changes).add(entry, batchNanos);
        }

        @Override
        public void onLongTransaction(long bytes) {
            Objects.requireNonNull(changes).batches.makeRoom(bytes);
        }

        @Override
        public void onLogRestarted() {
            changes = context.state.logGeneration() == 0 ? null : new ChangeLog(context);
        }

        @Override
        public void onSnapshot() {
            if (changes != null) {
                changes.fsync();
            }
        }

        @Override
        public void onDifference(MirrorState mirror, TreeChunk chunk) {
            // A server that replays its journal sees differences that were repaired long ago.
            if (context.isServing) {
                ShippingCommand fail = new ShippingCommand.Fail(
                        mirror.generation(),
                        "the znodes of server " + context.self.value() + " differ from the source at "
                                + chunk.position());
                context.later(() -> context.submit(fail, refusal -> {}));
            }
        }

        @Override
        public void onResult(@Nullable String refusal) {
            context.onResult(refusal);
        }
    }
}
