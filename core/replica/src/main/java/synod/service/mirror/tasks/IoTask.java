package synod.service.mirror.tasks;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.MalformedBytesException;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.MirrorControl;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorMessage.Reason;

/** Fetches the entries of a source into the relay log of this server. If a server of the source fails, it tries the next one. */
final class IoTask {
    private static final long NEXT_SERVER_NANOS = 50 * TaskContext.MILLISECOND;

    /** A server that has not answered at all gets less time than one that sends a long batch. */
    private static final long CONNECT_NANOS = 3 * TaskContext.SECOND;

    /** The distance of pings while the last one has no answer. On a slow line, further heartbeats would only wait behind the batches. */
    private static final long UNANSWERED_PING_NANOS = 3 * TaskContext.SECOND;

    /** The mirror acknowledges this part of the window at once, so that the source sends several batches together. */
    private static final int ACKNOWLEDGED_PART = 4;

    final BatchLog relay;
    final SourceClock source;

    /** The last answer about a fence. */
    MirrorMessage.@Nullable Fenced fence;

    /** The last refusal since the last success. */
    MirrorMessage.@Nullable Refused refusal;

    String lastError = "";
    long lastErrorMillis;
    long retries;
    String address = "";

    private final TaskContext context;
    private final MirrorState mirror;
    private @Nullable Connection connection;
    private Position copyAt = Position.NONE;
    private int failures;
    private long dialAt;
    private long lastBatchAt;
    private long gapAt;
    private long lastToken;
    private boolean wantsPing;
    private boolean isPromoted;

    IoTask(TaskContext context, MirrorState mirror) {
        this.context = context;
        this.mirror = mirror;
        this.relay = new BatchLog(context, MirrorPort.Folder.RELAY, mirror.generation());
        this.source = new SourceClock(context);
        this.dialAt = context.now;
        this.lastBatchAt = context.now;
    }

    /** Returns the time since the last batch or the start of this task. All entries of the relay log are at least this old. */
    long millisSinceLastBatch() {
        return (context.now - lastBatchAt) / TaskContext.MILLISECOND;
    }

    /** Returns true if the source has accepted the present link. */
    boolean isStreaming() {
        return connection != null && connection.isAccepted;
    }

    /** Returns the position at which a new copy can begin, if no server of the source has the next entry; otherwise none. */
    Position copyAt() {
        return mirror.position().isNone()
                        || mirror.config().isApache()
                        || failures >= mirror.config().sources().size()
                ? copyAt
                : Position.NONE;
    }

    /** Returns true if only a new copy can continue a delayed mirror. That would replace the earlier state, for which the delay exists. */
    boolean waitsForOperator() {
        return mirror.delayMillis() > 0 && !copyAt().isNone();
    }

    /** Returns the time since the source has first reported that it lacks the next entry. */
    long millisSinceGap() {
        return (context.now - gapAt) / TaskContext.MILLISECOND;
    }

    /** Returns true if this server should have a link. */
    boolean isWanted() {
        return context.isServing
                && switch (mirror.phase()) {
                    case FOLLOWING, COMPARING, PAUSING, FENCING ->
                        mirror.control().receives()
                                && (context.isLeading || !mirror.config().isApache());
                    case PROMOTED -> context.isLeading && !mirror.config().isApache();
                    case DRAINING, FINISHED -> false;
                };
    }

    void step() {
        if (!mirror.phase().isWritable()) {
            relay.step(mirror.position().zxid());
        } else if (!isPromoted) {
            // The advice for a mirror that follows would erase the writes of a promoted one.
            isPromoted = true;
            forgetErrors();
        }
        source.onApplied(mirror.applied());
        if (connection != null
                && (!isWanted()
                        || !connection.config.equals(mirror.config())
                        || connection.follows == mirror.phase().isWritable())) {
            disconnect();
        }
        if (connection == null
                && isWanted()
                && context.now >= dialAt
                && (relay.isOpen() || mirror.phase().isWritable())) {
            if (relay.last().isBefore(mirror.position())) {
                relay.restart(mirror.position());
            }
            if (!relay.isFull() || mirror.phase().isWritable()) {
                dial();
            }
        }
        if (connection != null) {
            connection.step();
        }
    }

    private void dial() {
        List<String> sources = mirror.config().sources();
        address = sources.get((int) ((context.self.value() + retries) % sources.size()));
        Connection opened = new Connection();
        connection = opened;
        source.onNewLink();
        wantsPing = true;
        if (opened.follows) {
            opened.link.send(introduction(relay.last()));
        }
    }

    private MirrorMessage.Follow introduction(Position position) {
        MirrorConfig config = mirror.config();
        // Earlier formations show where a branch begins.
        boolean isOwn = config.filter().isWhole()
                && !position.isNone()
                && position.formation() == context.position().formation();
        return new MirrorMessage.Follow(
                config.name(),
                context.log.ensembleId(),
                (isOwn ? context.state.earlier() : Lineage.EMPTY).with(position),
                config.filter());
    }

    /** Asks the source about its fence, if there is a link. */
    void requestFence(SourceFence.Step step) {
        if (connection != null && (connection.isAccepted || !connection.follows)) {
            boolean wantsLockFiles = step != SourceFence.Step.FORCE && context.takesLockFiles();
            connection.link.send(new MirrorMessage.Fence(
                    introduction(mirror.applied()),
                    mirror.attempt(),
                    step,
                    wantsLockFiles ? MirrorMessage.Fence.WANTS_LOCK_FILES : mirror.promotionZxid()));
        }
    }

    /** Asks for a chunk. {@code then} receives null if there is no link, or if it ends. */
    void ask(PathRange range, boolean withRows, Consumer<@Nullable TreeChunk> then) {
        if (connection == null) {
            context.later(() -> then.accept(null));
            return;
        }
        connection.questions.put(++lastToken, then);
        connection.link.send(new MirrorMessage.Ask(lastToken, range, withRows));
    }

    /** Asks for a heartbeat. Returns the lowest token of a heartbeat that is newer than this call. */
    long requestHeartbeat() {
        wantsPing = true;
        context.wake(0);
        return lastToken + 1;
    }

    void disconnect() {
        Connection old = connection;
        if (old != null) {
            connection = null;
            old.link.close("the mirror has closed the link");
            old.questions.values().forEach(then -> context.later(() -> then.accept(null)));
        }
    }

    private void forgetErrors() {
        refusal = null;
        lastError = "";
        lastErrorMillis = 0;
    }

    private void fail(String reason) {
        fail(reason, false);
    }

    /** @param isUrgent true to log the failure even after many others */
    private void fail(String reason, boolean isUrgent) {
        disconnect();
        int servers = mirror.config().sources().size();
        boolean isFirstCopy = mirror.position().isNone() && !copyAt.isNone();
        if (!isFirstCopy) {
            lastError = address + ": " + reason;
            lastErrorMillis = context.wallMillis;
            // Report each server once, and then ever more rarely.
            if (isUrgent || failures < servers || Integer.bitCount(failures) == 1) {
                context.warn("mirror " + mirror.config().name() + " has no link to " + lastError);
            }
        }
        retries++;
        failures++;
        dialAt = context.now + (failures % servers == 0 ? TaskContext.SECOND : NEXT_SERVER_NANOS);
    }

    /** After some further writes, a source that was set back would accept the position again. So an operator must decide first. */
    private void stopOnAllServers() {
        MirrorControl old = mirror.control();
        MirrorControl stopped = new MirrorControl(false, old.applies(), old.beforeZxid(), old.beforeMillis());
        if (context.isServing && old.receives()) {
            // If this is refused, the next refusal of the source repeats it.
            context.submit(new ShippingCommand.Control(mirror.config().name(), stopped), refused -> {});
        }
    }

    private void onProgress() {
        if (failures > 0) {
            context.info("mirror " + mirror.config().name() + " follows " + address + " at " + relay.last());
        }
        failures = 0;
        refusal = null;
        copyAt = Position.NONE;
    }

    private final class Connection implements MirrorLink {
        final MirrorConfig config = mirror.config();
        final boolean follows = !mirror.phase().isWritable();
        final TreeMap<Long, Consumer<@Nullable TreeChunk>> questions = new TreeMap<>();
        final MirrorLink link = context.port.dial(config, address, this);
        MirrorMessage.Ack acknowledged = new MirrorMessage.Ack(0, -1, false);
        long receivedBytes;
        long heardAt = context.now;
        long pingedAt = context.now;
        boolean isAccepted;

        /** The token of the last ping; 0 if it has its answer. */
        long openPing;

        @Override
        public void send(MirrorMessage message) {
            if (connection != this) {
                return;
            }
            heardAt = context.now;
            isAccepted = true;
            context.wake(0);
            switch (message) {
                case MirrorMessage.Batch batch -> onBatch(batch.batch());
                case MirrorMessage.Heartbeat heartbeat -> {
                    source.onHeartbeat(heartbeat);
                    openPing = heartbeat.token() >= openPing ? 0 : openPing;
                    if (!relay.last().isBefore(heartbeat.position())) {
                        onProgress();
                    }
                }
                case MirrorMessage.Chunk chunk -> {
                    Consumer<@Nullable TreeChunk> then = questions.remove(chunk.id());
                    if (then != null) {
                        context.later(() -> then.accept(chunk.chunk()));
                    }
                }
                case MirrorMessage.Fenced fenced -> {
                    fence = fenced;
                    if (!follows) {
                        forgetErrors();
                    }
                }
                case MirrorMessage.Refused refused -> onRefused(refused);
                case MirrorMessage.Follow _,
                        MirrorMessage.Ack _,
                        MirrorMessage.Ping _,
                        MirrorMessage.Ask _,
                        MirrorMessage.Fence _ ->
                    fail("a source must not send " + message.getClass().getSimpleName());
            }
        }

        private void onRefused(MirrorMessage.Refused refused) {
            if (mirror.phase().isWritable() && refused.reason() == Reason.UNRELATED) {
                // A source with an earlier release answers as if this mirror still followed it.
                boolean isFirst = refusal == null || refusal.reason() != Reason.UNRELATED;
                refusal = MirrorMessage.refusal(Reason.UNRELATED, PromotionTask.UNKNOWN_AT_SOURCE);
                fail(PromotionTask.UNKNOWN_AT_SOURCE, isFirst);
                return;
            }
            refusal = refused.reason() == Reason.UNAVAILABLE ? refusal : refused;
            String text = refused.text();
            if (refused.reason() == Reason.TOO_OLD) {
                gapAt = copyAt.isNone() ? context.now : gapAt;
                copyAt = refused.position();
                text += mirror.delayMillis() == 0
                        ? ""
                        : ". A new copy would end the delay. If the source is right, run synod mirror repair "
                                + config.name() + " --skip-delay";
            }
            fail(text);
            if (refused.reason() == Reason.SET_BACK) {
                context.later(IoTask.this::stopOnAllServers);
            }
        }

        private void onBatch(ChangeBatch batch) {
            try {
                if (batch.from().isNone() || !batch.from().equals(relay.last())) {
                    throw new MalformedBytesException("a gap: expected the entries after " + relay.last()
                            + ", but got those after " + batch.from());
                }
                if (receivedBytes - acknowledged.bytes() >= context.settings.windowBytes()) {
                    throw new MalformedBytesException("the source sends more than the mirror has room for");
                }
                batch.check(config.filter().isWhole());
            } catch (MalformedBytesException e) {
                fail(e.getMessage() + ". The mirror asks again");
                return;
            }
            relay.append(batch);
            lastBatchAt = context.now;
            receivedBytes += batch.bytes();
            onProgress();
        }

        @Override
        public void close(String reason) {
            if (connection == this) {
                fail(reason);
            }
        }

        void step() {
            long patience =
                    isAccepted || failures >= config.sources().size() ? TaskContext.SILENCE_NANOS : CONNECT_NANOS;
            if (context.now - heardAt > patience) {
                fail("no answer for " + patience / TaskContext.SECOND + " s");
                return;
            }
            if (!follows) {
                return;
            }
            boolean isDue =
                    wantsPing || context.now - pingedAt >= (openPing == 0 ? TaskContext.SECOND : UNANSWERED_PING_NANOS);
            if (isDue) {
                wantsPing = false;
                pingedAt = context.now;
                openPing = ++lastToken;
                link.send(new MirrorMessage.Ping(openPing));
            }
            MirrorMessage.Ack ack = new MirrorMessage.Ack(
                    relay.isFull() ? acknowledged.bytes() : receivedBytes,
                    mirror.position().zxid(),
                    config.isSemiSync() && mirror.copy() == null);
            if (!ack.equals(acknowledged)
                    && (isDue
                            || ack.isSemiSync()
                            || ack.bytes() - acknowledged.bytes()
                                    >= context.settings.windowBytes() / ACKNOWLEDGED_PART)) {
                acknowledged = ack;
                link.send(ack);
            }
        }
    }
}
