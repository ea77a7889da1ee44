package synod.service.mirror.tasks;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.locks.state.LockFileCopies;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.MirrorState;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;

/** Takes the next step of a promotion, see {@link MirrorPhase}. The phase is replicated, so a new leader continues it. */
final class PromotionTask {
    /** The error of a promoted mirror whose source has no history in common with it, as after a recovery from data older than the mirror. */
    static final String UNKNOWN_AT_SOURCE =
            "the old source does not know this mirror, so it refuses the fence, and takes writes too unless you have fenced it. Keep"
                    + " the data of this ensemble. If the address is right, run synod mirror fence and synod backup save at the old"
                    + " source, and see \"A source that does not know its mirror\" in docs/operate/recovery.md";

    /** The time without progress after which a promotion is cancelled, unless the source may be fenced. */
    private static final long PATIENCE_NANOS = 15 * TaskContext.SECOND;

    /** The time without progress after which the leader no longer waits for the relay logs of other servers. */
    private static final long DRAIN_NANOS = 5 * TaskContext.SECOND;

    private static final long REPEAT_NANOS = 500 * TaskContext.MILLISECOND;

    private final TaskContext context;
    private final MirrorState mirror;
    private final IoTask io;
    private final ApplyTask apply;
    private MirrorPhase phase = MirrorPhase.FOLLOWING;
    private long attempt;
    private Position applied = Position.NONE;
    private long progressAt;
    private long askAt;
    private boolean isSubmitting;

    PromotionTask(TaskContext context, MirrorState mirror, IoTask io, ApplyTask apply) {
        this.context = context;
        this.mirror = mirror;
        this.io = io;
        this.apply = apply;
    }

    void step() {
        if (phase != mirror.phase() || attempt != mirror.attempt() || !context.isLeading || !context.isServing) {
            phase = mirror.phase();
            attempt = mirror.attempt();
            progressAt = context.now;
            askAt = context.now;
        }
        // The link to Apache ZooKeeper compares all znodes before it confirms a pause.
        boolean isComparing = phase == MirrorPhase.COMPARING || mirror.config().isApache();
        if (!applied.equals(mirror.applied()) || (isComparing && io.isStreaming())) {
            applied = mirror.applied();
            progressAt = context.now;
        }
        if (isSubmitting || !context.isServing) {
            return;
        }
        if (phase == MirrorPhase.DRAINING
                && apply.isDrained()
                && !mirror.drained().contains(context.self.value())) {
            isSubmitting = true;
            context.submit(
                    new ShippingCommand.Drained(mirror.config().name(), attempt, context.self.value()),
                    refusal -> isSubmitting = false);
        } else if (context.isLeading) {
            lead();
        }
    }

    private void lead() {
        if (phase != MirrorPhase.FOLLOWING
                && !phase.isWritable()
                && !mirror.failure().isEmpty()) {
            cancel(mirror.failure());
            return;
        }
        if ((phase == MirrorPhase.COMPARING || phase == MirrorPhase.PAUSING)
                && context.now - progressAt > PATIENCE_NANOS) {
            cancel("the source does not answer");
            return;
        }
        switch (phase) {
            case FOLLOWING, FINISHED -> {
                // There is no promotion.
            }
            case COMPARING -> {
                if (!mirror.compared().isNone()) {
                    advance(MirrorPhase.PAUSING, 0);
                }
            }
            case PAUSING -> negotiate(SourceFence.Step.PAUSE, MirrorPhase.FENCING);
            case FENCING -> negotiate(SourceFence.Step.CONFIRM, MirrorPhase.FINISHED);
            case DRAINING -> {
                boolean isComplete = context.log.membership().all().stream()
                        .allMatch(server -> mirror.drained().contains(server.value()));
                if (isComplete || context.now - progressAt > DRAIN_NANOS) {
                    advance(MirrorPhase.PROMOTED, mirror.promotionZxid());
                }
            }
            case PROMOTED -> {
                MirrorMessage.Fenced answer = ask(SourceFence.Step.FORCE);
                if (answer != null && answer.state() == SourceFence.State.FENCED) {
                    advance(MirrorPhase.FINISHED, answer.zxid(), answer.lockDelayMillis(), Bytes.EMPTY, Bytes.EMPTY);
                }
            }
        }
    }

    private void negotiate(SourceFence.Step request, MirrorPhase next) {
        MirrorMessage.Fenced answer = ask(request);
        if (answer == null) {
            return;
        }
        if (answer.state() == SourceFence.State.OPEN) {
            cancel(answer.text());
        } else if (mirror.applied().zxid() >= answer.zxid()
                && (answer.state() == SourceFence.State.FENCED || !next.isWritable())) {
            String refusal = checkCopies(answer);
            if (refusal != null) {
                cancel(refusal);
            } else if (!next.isWritable()) {
                advance(next, answer.zxid());
            } else if (mirror.copy() == null) {
                // During a copy, the step would be refused and cancel the switch, although the source is fenced.
                advance(next, answer.zxid(), answer.lockDelayMillis(), answer.registry(), answer.lockFiles());
            }
        }
    }

    /** Returns the reason why this ensemble cannot take the services of the source, or null. */
    private @Nullable String checkCopies(MirrorMessage.Fenced answer) {
        String ofRegistry = answer.registry().length() == 0 || context.registry == null
                ? null
                : context.registry.check(answer.registry());
        if (ofRegistry != null || answer.lockFiles().length() == 0) {
            return ofRegistry;
        }
        return context.takesLockFiles()
                ? LockFileCopies.check(answer.lockFiles())
                : "the source has sent the files of its lock service, although this mirror cannot take them";
    }

    /** Repeats a request from time to time. Returns the last answer for this attempt, or null. */
    private MirrorMessage.@Nullable Fenced ask(SourceFence.Step request) {
        if (context.now >= askAt) {
            askAt = context.now + REPEAT_NANOS;
            io.requestFence(request);
        }
        return io.fence != null && io.fence.attempt() == attempt ? io.fence : null;
    }

    private void advance(MirrorPhase next, long zxid) {
        advance(next, zxid, -1, Bytes.EMPTY, Bytes.EMPTY);
    }

    /** @param lockDelayMillis the report of the fenced source; -1 if there is none */
    private void advance(MirrorPhase next, long zxid, int lockDelayMillis, Bytes registry, Bytes lockFiles) {
        ShippingCommand.Advance step =
                new ShippingCommand.Advance(mirror.config().name(), attempt, phase, next, zxid, "");
        boolean isReported = lockDelayMillis >= 0 || registry.length() > 0 || lockFiles.length() > 0;
        submit(
                step,
                isReported
                        ? new ShippingCommand.Finish(
                                step, lockDelayMillis, registry, context.log.ensembleId(), lockFiles)
                        : step);
    }

    private void cancel(String reason) {
        ShippingCommand.Advance step =
                new ShippingCommand.Advance(mirror.config().name(), attempt, phase, MirrorPhase.FOLLOWING, 0, reason);
        submit(step, step);
    }

    private void submit(ShippingCommand.Advance step, ShippingCommand command) {
        isSubmitting = true;
        context.submit(command, refusal -> {
            isSubmitting = false;
            if (refusal != null
                    && step.to() != MirrorPhase.FOLLOWING
                    && mirror.phase() == step.from()
                    && mirror.attempt() == step.attempt()) {
                cancel(refusal);
            }
        });
    }
}
