package synod.service.mirror.tasks;

import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.locks.state.LockHandover;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathFilter;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.Subscriber;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorMessage.Reason;
import synod.service.outcomes.state.RegistryHandover;
import synod.service.zookeeper.session.SessionRows;

/** Sends the change log to one server of a mirror, and answers its questions. It never makes the source wait. */
final class DumpTask implements MirrorLink {
    private static final int MAX_OPEN_QUESTIONS = 4;
    private static final long PROGRESS_NANOS = 5 * TaskContext.SECOND;

    /** One reader of changes gets one of this many parts of the memory of all readers, plus a batch. */
    private static final int READER_PARTS = 8;

    private static final String TOKEN_OF_BACKUP =
            "the source was restored, so it sends no data for the token that this mirror has. Run synod token issue there,"
                    + " with --role mirror, and with --from to keep the secret";

    private final TaskContext context;
    private final MirrorLink mirror;
    private final boolean mayRead;
    private final Supplier<@Nullable ChangeLog> changes;
    private final Function<PathFilter, List<Long>> chain;
    private final ArrayDeque<MirrorMessage.Ask> questions = new ArrayDeque<>();
    private MirrorMessage.@Nullable Follow follow;
    private MirrorMessage.@Nullable Ping ping;
    private MirrorMessage.@Nullable Ack ack;

    /** The chunk that waits until the entries before it are sent. */
    private MirrorMessage.@Nullable Chunk chunk;

    /** Not null when the mirror is accepted. */
    private @Nullable BatchReader reader;

    /** The fence in the last answer, if that was long. The mirror keeps it, and repetitions would pile up on a slow line. */
    private @Nullable SourceFence reportedWithLongCopies;

    private long generation;
    private Position sent = Position.NONE;
    private long sentBytes;
    private long countedBytes;
    private long heardAt;
    private long reportedAt;
    private boolean isReporting;
    private boolean isAnsweringPing;
    private boolean isFencing;
    private boolean isClosed;

    /**
     * @param mayRead false if the mirror may only end the wait for it, and force a fence
     * @param chain returns the ensembles through which the selected paths have come, this one included
     */
    DumpTask(
            TaskContext context,
            MirrorLink mirror,
            boolean mayRead,
            Supplier<@Nullable ChangeLog> changes,
            Function<PathFilter, List<Long>> chain) {
        this.context = context;
        this.mirror = mirror;
        this.mayRead = mayRead;
        this.changes = changes;
        this.chain = chain;
        this.heardAt = context.now;
        this.reportedAt = context.now;
    }

    private static String idOf(MirrorMessage.Follow request) {
        return request.ensemble() == 0
                ? request.name()
                : request.name() + "@" + HexFormat.of().toHexDigits((int) request.ensemble());
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns true if the mirror takes further entries now, and needs none from the disk. */
    boolean followsClosely() {
        ChangeLog log = changes.get();
        return log != null
                && hasCredit()
                && (!sent.isBefore(log.batches.last()) || log.batches.recent(sent.zxid()) != null);
    }

    private boolean hasCredit() {
        if (reader == null || isClosed || unacknowledgedBytes() >= context.settings.windowBytes()) {
            return false;
        }
        long max = context.settings.readerBytes();
        // Batches that are in memory already must be able to leave it.
        return !isReader()
                || (unacknowledgedBytes() == 0 && reader.hasLoaded())
                || (unacknowledgedBytes() < max / READER_PARTS && context.readerBytes < max);
    }

    private long unacknowledgedBytes() {
        return sentBytes - (ack == null ? 0 : ack.bytes());
    }

    /** Returns true for a change stream. It keeps its batches in this process until it acknowledges them, unlike a mirror. */
    private boolean isReader() {
        return follow != null && follow.ensemble() == 0;
    }

    /** Brings the part of this task in the memory of all readers up to date. */
    void countMemory() {
        long bytes = reader == null || isClosed || !isReader()
                ? 0
                : Math.max(0, unacknowledgedBytes()) + reader.heldBytes(context.settings.windowBytes() / 4);
        context.readerBytes += bytes - countedBytes;
        countedBytes = bytes;
    }

    @Override
    public void send(MirrorMessage message) {
        if (isClosed) {
            return;
        }
        heardAt = context.now;
        context.wake(0);
        if (!context.isServing) {
            return;
        }
        switch (message) {
            case MirrorMessage.Follow request -> {
                if (follow == null) {
                    follow = request;
                    context.whenCurrent(() -> greet(request));
                }
            }
            case MirrorMessage.Ack latest -> ack = latest;
            case MirrorMessage.Ping latest -> {
                ping = latest;
                // If the question to the log leaves now, one step can serve the ping and its acknowledgement.
                if (follow != null && reader != null) {
                    answerPing(follow.filter());
                }
            }
            case MirrorMessage.Ask ask -> {
                questions.addLast(ask);
                if (questions.size() > MAX_OPEN_QUESTIONS) {
                    refuse(Reason.DENIED, "too many open requests for chunks");
                }
            }
            case MirrorMessage.Fence fence -> {
                if (!isFencing) {
                    isFencing = true;
                    context.whenCurrent(() -> fence(fence));
                }
            }
            case MirrorMessage.Refused _,
                    MirrorMessage.Batch _,
                    MirrorMessage.Heartbeat _,
                    MirrorMessage.Chunk _,
                    MirrorMessage.Fenced _ ->
                refuse(
                        Reason.DENIED,
                        "a mirror must not send " + message.getClass().getSimpleName());
        }
    }

    @Override
    public void close(String reason) {
        isClosed = true;
        context.wake(0);
    }

    private void refuse(Reason reason, String text) {
        refuse(MirrorMessage.refusal(reason, text));
    }

    private void refuse(MirrorMessage.Refused refusal) {
        if (!isClosed) {
            isClosed = true;
            mirror.send(refusal);
            mirror.close(refusal.text());
        }
    }

    private Position commonWith(MirrorMessage.Follow request) {
        return context.state.earlier().with(context.position()).commonWith(request.lineage());
    }

    /** Refuses a mirror that must not follow this ensemble. */
    private void check(MirrorMessage.Follow request) {
        Position wanted = request.lineage().last();
        Position common = commonWith(request);
        MirrorState own = context.state.whole();
        if (chain.apply(request.filter()).contains(request.ensemble()) && !isTakingOver(request)) {
            refuse(Reason.CYCLE, "the source gets these paths from this ensemble: remove one mirror of the cycle");
        } else if (own != null
                && (own.applied().isNone() || (common.equals(context.position()) && common.isBefore(wanted)))) {
            refuse(Reason.UNAVAILABLE, "the source is a mirror that has not caught up yet");
        } else if (!wanted.isNone() && common.isNone()) {
            refuseUnrelated(request);
        } else if (common.equals(context.position())
                && common.isBefore(wanted)
                && common.formation() == wanted.formation()) {
            refuseAsSetBack(wanted);
        } else if (common.isBefore(wanted)) {
            refuse(new MirrorMessage.Refused(
                    Reason.BRANCHED,
                    common,
                    Position.NONE,
                    "the source does not have the changes after " + common + ". If the source is right, run "
                            + startOver(request.name())));
        }
    }

    /**
     * Returns true if this ensemble is fenced for that mirror, which has not gone beyond the fence. An operator may have reversed the
     * replication already, but neither site takes writes until the mirror has learnt of the fence through a link.
     */
    private boolean isTakingOver(MirrorMessage.Follow request) {
        SourceFence fence = context.state.fences().get(idOf(request));
        Position wanted = request.lineage().last();
        // Outside a fenced part, the zxids go on. A promoted part that is added again begins without a position.
        return fence != null
                && fence.state() == SourceFence.State.FENCED
                && fence.filter().equals(request.filter())
                && !wanted.isNone()
                && (!fence.filter().isWhole() || wanted.zxid() <= fence.zxid());
    }

    private static String startOver(String name) {
        return "synod mirror repair " + name + " --start-over";
    }

    private static String eraseAfterBackup(String name) {
        return "save the data of the mirror with synod backup save, and run " + startOver(name) + " --discard-branch";
    }

    private void refuseUnrelated(MirrorMessage.Follow request) {
        refuse(
                Reason.UNRELATED,
                "the source is another ensemble: it does not know "
                        + request.lineage().last() + ". Check the address. If it is right, "
                        + eraseAfterBackup(request.name()));
    }

    /** Nothing tells a source whose data is older than its first mirror from another ensemble at that address, so an operator decides. */
    private void refusePromoted(MirrorMessage.Follow request) {
        if (request.ensemble() != context.log.ensembleId() && context.isNewUnknownMirror(idOf(request))) {
            context.warn("the promoted mirror " + idOf(request)
                    + " cannot fence this ensemble, whose data does not know it, so both"
                    + " may take writes. If this is its old source, run synod mirror fence and synod backup save here, and see"
                    + " \"A source that does not know its mirror\" in docs/operate/recovery.md");
        }
        refuse(Reason.UNRELATED, PromotionTask.UNKNOWN_AT_SOURCE);
    }

    private void refuseAsSetBack(Position wanted) {
        refuse(
                Reason.SET_BACK,
                "the source was set back to older data, and does not have " + wanted
                        + ". The I/O task stops. If the source is right, "
                        + eraseAfterBackup(Objects.requireNonNull(follow).name()));
    }

    private void greet(MirrorMessage.Follow request) {
        if (context.state.endOfWaitFor(idOf(request)) == null) {
            subscribe(request);
        } else {
            // The mirror may be refused for its branch, and the next recovery must still know it.
            remember(request, () -> endWaitFor(request, () -> subscribe(request)));
        }
    }

    /** Adds a subscriber for which no changes are kept. */
    private void remember(MirrorMessage.Follow request, Runnable then) {
        context.submit(
                new ShippingCommand.Subscribe(new Subscriber(idOf(request), Long.MAX_VALUE, false)),
                refusal -> then.run());
    }

    /** A recovered or restored source knows now whether this mirror was promoted. A mirror that has its answer may never connect again. */
    private void endWaitFor(MirrorMessage.Follow request, Runnable answer) {
        ShippingCommand end = context.state.endOfWaitFor(idOf(request));
        if (end == null) {
            answer.run();
        } else {
            context.submit(end, refusal -> answer.run());
        }
    }

    private void subscribe(MirrorMessage.Follow request) {
        if (!mayRead) {
            refuse(Reason.DENIED, TOKEN_OF_BACKUP);
            return;
        }
        check(request);
        if (isClosed || context.state.subscribers().containsKey(idOf(request))) {
            accept(request);
            return;
        }
        long needed = request.ensemble() == 0
                ? Long.MAX_VALUE
                : request.lineage().last().zxid();
        context.submit(new ShippingCommand.Subscribe(new Subscriber(idOf(request), needed, false)), refusal -> {
            if (refusal != null) {
                refuse(Reason.UNAVAILABLE, refusal);
            }
            check(request);
            accept(request);
        });
    }

    private void accept(MirrorMessage.Follow request) {
        ChangeLog log = changes.get();
        sent = request.lineage().last();
        if (log == null) {
            refuse(Reason.UNAVAILABLE, "the change log has ended");
        } else if (sent.isNone()) {
            refuseAsTooOld(log.batches.first());
        } else {
            log.seal();
            generation = context.state.logGeneration();
            reader = new BatchReader(log.batches);
        }
    }

    private void refuseAsTooOld(Position oldest) {
        refuse(new MirrorMessage.Refused(
                Reason.TOO_OLD,
                context.position(),
                sent.isBefore(oldest) ? oldest : context.position(),
                sent.isNone()
                        ? "the mirror needs a first copy"
                        : "the server does not have the changes after " + sent + " any more"));
    }

    void step() {
        ChangeLog log = changes.get();
        MirrorMessage.Follow request = follow;
        BatchReader entries = reader;
        if (!context.isServing) {
            refuse(Reason.UNAVAILABLE, "the server has no leader, or is stopping");
        } else if (context.now - heardAt > TaskContext.SILENCE_NANOS) {
            refuse(Reason.UNAVAILABLE, "the server has not heard from the mirror");
        } else if (request != null && entries != null && !isClosed) {
            Subscriber subscriber = context.state.subscribers().get(idOf(request));
            if (log == null || subscriber == null || generation != context.state.logGeneration()) {
                refuse(Reason.UNAVAILABLE, "the change log has begun again, or an operator has removed the subscriber");
                return;
            }
            answerPing(request.filter());
            stream(log, entries, request.filter());
            if (request.ensemble() != 0) {
                report(subscriber);
            }
        }
    }

    private void answerPing(PathFilter filter) {
        MirrorMessage.Ping asked = ping;
        if (asked != null && !isAnsweringPing) {
            ping = null;
            isAnsweringPing = true;
            context.whenCurrent(() -> {
                isAnsweringPing = false;
                mirror.send(new MirrorMessage.Heartbeat(
                        asked.token(),
                        context.position(),
                        context.wallMillis,
                        context.zookeeper.tree().nodeCount(),
                        chain.apply(filter)));
            });
        }
    }

    /** Sends at most one chunk and about one full batch, so that clients wait little. */
    private void stream(ChangeLog log, BatchReader entries, PathFilter filter) {
        if (chunk == null && !questions.isEmpty()) {
            log.seal();
            chunk = answer(questions.removeFirst(), filter);
        }
        for (int bytes = 0; bytes < context.settings.batchBytes(); ) {
            Position limit = chunk == null ? context.position() : chunk.chunk().position();
            if (chunk != null && !sent.isBefore(limit)) {
                mirror.send(chunk);
                chunk = null;
                break;
            }
            ChangeBatch batch = hasCredit() ? entries.after(sent) : null;
            if (batch != null && sentBytes == 0 && !continuesAtSent(batch)) {
                refuseAsSetBack(sent);
                return;
            }
            ChangeBatch selected = batch == null
                    ? null
                    : filter.select(limit.isBefore(batch.to()) ? batch.between(sent, limit) : batch);
            if (batch == null || selected == null) {
                if (batch != null || entries.isLost(sent)) {
                    refuseAsTooOld(batch != null ? batch.to() : log.batches.first());
                }
                return;
            }
            mirror.send(new MirrorMessage.Batch(selected));
            sent = selected.to();
            sentBytes += selected.bytes();
            bytes += batch.bytes();
        }
        context.wake(0);
    }

    /** A zxid between two epochs looks like a position of this history, but its number does not fit. */
    private boolean continuesAtSent(ChangeBatch batch) {
        return sent.number() == Position.UNCOUNTED
                || batch.entries().get(0).position().number() == sent.number() + 1;
    }

    private MirrorMessage.Chunk answer(MirrorMessage.Ask ask, PathFilter filter) {
        TreeChunk found = TreeChunk.scan(
                context.zookeeper.tree().rows(),
                filter,
                ask.range(),
                context.settings.chunkZnodes(),
                context.position(),
                context.state.earlier());
        if (ask.withRows() && found.range().isLast()) {
            found = found.with(
                    filter.hasSessions() ? context.zookeeper.sessions().rows() : SessionRows.EMPTY);
        }
        return new MirrorMessage.Chunk(ask.id(), ask.withRows() ? found : found.withoutRows());
    }

    /** Tells all servers of the source about the progress of the mirror. */
    private void report(Subscriber known) {
        MirrorMessage.Ack last = ack;
        if (last == null || isReporting || last.appliedZxid() > context.zookeeper.zxid()) {
            return;
        }
        Subscriber next = new Subscriber(known.id(), last.appliedZxid(), last.isSemiSync());
        boolean isNewer = next.neededZxid() >= known.neededZxid() || known.neededZxid() > context.zookeeper.zxid();
        // A mirror that has become asynchronous confirms late, so writes must stop waiting for it at once.
        boolean isUrgent = next.isSemiSync() ? next.neededZxid() > known.neededZxid() : known.isSemiSync();
        if (isNewer && (isUrgent || context.now - reportedAt >= PROGRESS_NANOS) && !next.equals(known)) {
            isReporting = true;
            reportedAt = context.now;
            context.submit(new ShippingCommand.Subscribe(next), refusal -> isReporting = false);
        }
    }

    private void fence(MirrorMessage.Fence request) {
        MirrorMessage.Follow from = request.mirror();
        if (!mayRead && request.step() != SourceFence.Step.FORCE) {
            refuse(Reason.DENIED, TOKEN_OF_BACKUP);
        } else if (commonWith(from).isNone() || from.ensemble() == context.log.ensembleId()) {
            if (request.step() == SourceFence.Step.FORCE) {
                refusePromoted(from);
            } else {
                refuseUnrelated(from);
            }
        } else if (request.step() == SourceFence.Step.FORCE
                && from.filter().isWhole()
                && context.state.hasLaterPromotion(request.leapZxid(), context.zookeeper.zxid())) {
            endWaitFor(from, () -> answerFence(request, "the source has a newer history than this promotion"));
        } else if (request.step() == SourceFence.Step.FORCE) {
            if (context.position().isNone()) {
                // The first subscriber gives a restored ensemble a formation, by which the successor can name its
                // branch.
                remember(from, () -> force(request));
            } else {
                force(request);
            }
        } else {
            String obstacle = obstacle(request);
            SourceFence.Step step = obstacle == null ? request.step() : SourceFence.Step.RESUME;
            context.submit(
                    new ShippingCommand.Fence(idOf(from), request.attempt(), from.filter(), step),
                    // Decisions and files can arrive until the pause is applied.
                    refusal -> answerFence(
                            request, obstacle != null ? obstacle : refusal != null ? refusal : obstacle(request)));
        }
    }

    private void force(MirrorMessage.Fence request) {
        MirrorMessage.Follow from = request.mirror();
        context.submit(
                new ShippingCommand.Fence(idOf(from), request.attempt(), from.filter(), request.step()), refusal -> {
                    if (refusal == null) {
                        endWaitFor(from, () -> answerFence(request, null));
                    } else {
                        answerFence(request, refusal);
                    }
                });
    }

    /** Returns true for a step of a planned switch of the whole ensemble, with which the other services move too. */
    private static boolean movesServices(MirrorMessage.Fence request) {
        boolean isPlanned = request.step() == SourceFence.Step.PAUSE || request.step() == SourceFence.Step.CONFIRM;
        return isPlanned && request.mirror().filter().isWhole();
    }

    /** Returns the reason why the switch would lose the state of another service, or null. */
    private @Nullable String obstacle(MirrorMessage.Fence request) {
        if (!movesServices(request)) {
            return null;
        }
        String ofRegistry = context.registry == null ? null : context.registry.obstacle();
        return ofRegistry != null || context.locks == null
                ? ofRegistry
                : context.locks.files().obstacle(request.wantsLockFiles());
    }

    /** Returns the copy for the mirror. */
    private Bytes registryCopy(MirrorMessage.Fence request) {
        RegistryHandover registry = movesServices(request) ? context.registry : null;
        return registry != null && context.state.isReadOnly() ? registry.copy(context.log.ensembleId()) : Bytes.EMPTY;
    }

    /** The pause has a copy too. So a line that is too slow for it cancels the switch, instead of leaving both sites read-only. */
    private Bytes lockCopy(MirrorMessage.Fence request) {
        LockHandover locks = movesServices(request) && request.wantsLockFiles() ? context.locks : null;
        return locks != null && context.state.isReadOnly() ? locks.files().copy(context.log.ensembleId()) : Bytes.EMPTY;
    }

    private void answerFence(MirrorMessage.Fence request, @Nullable String refusal) {
        isFencing = false;
        SourceFence fence = context.state.fences().get(idOf(request.mirror()));
        String text = Objects.requireNonNullElse(refusal, "the source has ended its pause, and takes writes again");
        if (refusal != null || fence == null || fence.attempt() != request.attempt()) {
            reportedWithLongCopies = null;
            mirror.send(new MirrorMessage.Fenced(request.attempt(), SourceFence.State.OPEN, 0, text));
        } else if (!fence.equals(reportedWithLongCopies)) {
            MirrorMessage.Fenced answer = answerFor(fence, text).with(registryCopy(request), lockCopy(request));
            boolean isLong = answer.registry().length() + answer.lockFiles().length() > context.settings.batchBytes();
            reportedWithLongCopies = isLong ? fence : null;
            mirror.send(answer);
        }
    }

    private MirrorMessage.Fenced answerFor(SourceFence fence, String text) {
        LockHandover locks = context.locks;
        return fence.state() == SourceFence.State.FENCED
                        && fence.filter().isWhole()
                        && locks != null
                        && locks.hasHappened()
                ? MirrorMessage.Fenced.withLockDelay(
                        fence.attempt(), fence.zxid(), locks.delay().millis())
                : new MirrorMessage.Fenced(fence.attempt(), fence.state(), fence.zxid(), text);
    }
}
