package synod.service.mirror.tasks;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.PendingCopy;
import synod.service.mirror.state.Position;
import synod.service.mirror.tasks.MirrorStatus.ApplyState;
import synod.service.mirror.tasks.MirrorStatus.IoState;

/** The tasks of one generation of a mirror on this server. */
final class RunningMirror {
    private static final long SYNC_NANOS = 5 * TaskContext.SECOND;

    /** A {@code sync} of a client. It waits for a heartbeat, and then for the position in it. */
    private static final class Sync {
        final long token;
        final long until;
        final Consumer<Boolean> then;
        long zxid = Long.MAX_VALUE;

        Sync(long token, long until, Consumer<Boolean> then) {
            this.token = token;
            this.until = until;
            this.then = then;
        }
    }

    final MirrorState mirror;
    final long generation;
    final IoTask io;

    private final TaskContext context;
    private final ApplyTask apply;
    private final PromotionTask promotion;
    private final ArrayDeque<Sync> syncs = new ArrayDeque<>();
    private final EntryRate rate = new EntryRate();
    private final BatchReader unapplied;
    private final long startedAt;
    private String reported = "";
    private boolean isComparing;

    RunningMirror(TaskContext context, MirrorState mirror) {
        this.context = context;
        this.mirror = mirror;
        this.generation = mirror.generation();
        this.io = new IoTask(context, mirror);
        this.apply = new ApplyTask(context, mirror, io);
        this.promotion = new PromotionTask(context, mirror, io, apply);
        this.unapplied = new BatchReader(io.relay);
        this.startedAt = context.now;
    }

    void step() {
        io.step();
        apply.step();
        promotion.step();
        rate.add(mirror.position(), context.now);
        answerSyncs();
        report();
    }

    void stop() {
        io.disconnect();
        syncs.forEach(sync -> context.later(() -> sync.then.accept(false)));
    }

    void sync(Consumer<Boolean> then) {
        syncs.addLast(new Sync(io.requestHeartbeat(), context.now + SYNC_NANOS, then));
    }

    private void answerSyncs() {
        MirrorMessage.Heartbeat heartbeat = io.source.last();
        for (Sync sync : syncs) {
            if (heartbeat != null && heartbeat.token() >= sync.token) {
                sync.zxid = Math.min(sync.zxid, heartbeat.position().zxid());
            }
        }
        while (!syncs.isEmpty()) {
            boolean isFresh = mirror.copy() == null && mirror.applied().zxid() >= syncs.getFirst().zxid;
            if (!isFresh && context.now < syncs.getFirst().until) {
                context.wake(syncs.getFirst().until - context.now);
                return;
            }
            syncs.removeFirst().then.accept(isFresh);
        }
    }

    void diff(Bytes subtree, Consumer<MirrorDiff> then) {
        if (isComparing) {
            then.accept(new MirrorDiff(List.of(), false, "another diff is running on this server"));
            return;
        }
        if (isStandby()) {
            then.accept(new MirrorDiff(List.of(), false, "only the leader has a link to Apache ZooKeeper: ask it"));
            return;
        }
        isComparing = true;
        new DiffTask(context, mirror, io, result -> {
                    isComparing = false;
                    then.accept(result);
                })
                .compare(PathRange.of(subtree));
    }

    /** Logs each change of the replicated state once. */
    private void report() {
        String state = switch (mirror.phase()) {
            case FOLLOWING ->
                mirror.copy() != null
                        ? "copies its source"
                        : mirror.control().applies() ? "applies the changes of its source" : "is stopped";
            case COMPARING, PAUSING, FENCING, DRAINING -> "is being promoted";
            case PROMOTED, FINISHED ->
                mirror.config().isApache()
                        ? "takes writes, and Apache ZooKeeper is not fenced: keep its client ports closed"
                        : "takes writes, and its old source is "
                                + (mirror.phase() == MirrorPhase.FINISHED ? "fenced" : "not fenced yet");
        };
        boolean hasFailed = !mirror.failure().isEmpty() && !mirror.phase().isWritable();
        if (!reported.equals(hasFailed ? mirror.failure() : state)) {
            reported = hasFailed ? mirror.failure() : state;
            String name = "mirror " + mirror.config().name();
            if (hasFailed) {
                context.warn(name + " has stopped: " + reported + ". Run synod mirror diff, then synod mirror repair");
            } else {
                context.info(name + " " + state + " (position " + mirror.applied() + ")");
            }
        }
    }

    Position received() {
        return io.relay.last().isBefore(mirror.position()) ? mirror.position() : io.relay.last();
    }

    MirrorStatus status() {
        MirrorMessage.Heartbeat heartbeat = io.source.last();
        Position newest =
                heartbeat == null || heartbeat.position().isBefore(received()) ? received() : heartbeat.position();
        MirrorStatus.Lag lag = lag(newest);
        MirrorMessage.Refused refusal = io.refusal;
        // A server of the source that is down must not hide the reason why the others refuse the fence.
        String lastError = refusal != null && mirror.phase().isWritable() ? refusal.text() : io.lastError;
        PendingCopy copy = mirror.copy();
        return new MirrorStatus(
                mirror.config(),
                mirror.control(),
                mirror.phase(),
                mirror.cancellation(),
                new MirrorStatus.Source(
                        newest,
                        io.source.silenceMillis(),
                        io.source.rate.perSecond(),
                        heartbeat == null ? 0 : heartbeat.znodes(),
                        chain()),
                new MirrorStatus.Io(
                        ioState(),
                        io.address,
                        received(),
                        io.relay.bytes(),
                        io.retries,
                        refusal != null && refusal.reason() == MirrorMessage.Reason.BRANCHED
                                ? refusal.position()
                                : Position.NONE,
                        Objects.requireNonNullElse(io.relay.error(), lastError),
                        io.relay.error() == null ? io.lastErrorMillis : context.wallMillis),
                new MirrorStatus.Apply(
                        applyState(lag),
                        mirror.applied(),
                        mirror.appliedMillis(),
                        rate.perSecond(),
                        copy != null,
                        copy == null ? 0 : copy.copied(),
                        mirror.compared(),
                        mirror.failure(),
                        mirror.failureMillis()),
                lag);
    }

    List<Long> chain() {
        MirrorMessage.Heartbeat heartbeat = io.source.last();
        return heartbeat == null ? List.of() : heartbeat.chain();
    }

    private boolean isStandby() {
        return mirror.config().isApache()
                && !context.isLeading
                && mirror.control().receives()
                && !mirror.phase().isWritable();
    }

    private IoState ioState() {
        if (isStandby()) {
            return IoState.STANDBY;
        }
        if (!io.isWanted()) {
            boolean isSetBack = io.refusal != null
                    && io.refusal.reason() == MirrorMessage.Reason.SET_BACK
                    && !mirror.phase().isWritable();
            return isSetBack ? IoState.REFUSED : IoState.STOPPED;
        }
        if (io.relay.isFull()) {
            return IoState.FULL;
        }
        if (io.waitsForOperator() || (io.refusal != null && io.refusal.reason() != MirrorMessage.Reason.TOO_OLD)) {
            return IoState.REFUSED;
        }
        if (!io.isStreaming()) {
            return IoState.CONNECTING;
        }
        return mirror.copy() == null ? IoState.STREAMING : IoState.COPYING;
    }

    private ApplyState applyState(MirrorStatus.Lag lag) {
        if (!mirror.isApplying()) {
            return mirror.failure().isEmpty() || mirror.phase().isWritable() ? ApplyState.STOPPED : ApplyState.FAILED;
        }
        if (mirror.copy() != null) {
            return ApplyState.COPYING;
        }
        if (lag.entriesToApply() == 0) {
            return ApplyState.CAUGHT_UP;
        }
        return mirror.delayMillis() > 0 ? ApplyState.DELAYED : ApplyState.APPLYING;
    }

    private MirrorStatus.Lag lag(Position newest) {
        if (mirror.phase().isWritable()) {
            return new MirrorStatus.Lag(0, false, 0, 0, 0);
        }
        boolean isFresh = io.source.isFresh() && !io.waitsForOperator();
        // Each of these times is not after that of the oldest missing entry, so the lag is never too low.
        long since = Math.max(mirror.appliedMillis(), io.source.equalAtMillis());
        ChangeBatch next = mirror.copy() == null ? unapplied.after(mirror.applied()) : null;
        if (next != null && next.encoded().length() > 0) {
            since = Math.max(since, next.entries().get(0).timeMillis());
        }
        long age = since == 0
                ? (context.now - startedAt) / TaskContext.MILLISECOND
                : Math.max(1, io.source.nowMillis() - since);
        long delay = mirror.delayMillis();
        long millis =
                mirror.copy() == null && !mirror.applied().isBefore(newest) && isFresh ? 0 : Math.max(0, age - delay);
        if (!isFresh) {
            long silence = io.source.silenceMillis();
            millis = Math.max(
                    Math.max(1, millis), silence < 0 ? (context.now - startedAt) / TaskContext.MILLISECOND : silence);
        }
        if (io.waitsForOperator()) {
            millis = Math.max(millis, io.millisSinceGap());
        }
        long toApply = received().number() - mirror.position().number();
        return new MirrorStatus.Lag(
                millis,
                !isFresh,
                newest.number() - received().number(),
                toApply,
                toApply == 0 ? 0 : Math.max(0, delay - age));
    }
}
