package synod.service.mirror.tasks;

import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.Subscriber;
import synod.service.zookeeper.HeldReplies;

/**
 * Lets the answers to writes wait until all semi-synchronous mirrors have applied them. If a write waits for a second, the server
 * answers without the mirror until the mirror has caught up.
 */
final class SemiSync {
    /** A mirror has caught up if it confirms a write within this time. */
    private static final long CAUGHT_UP_NANOS = TaskContext.SECOND / 2;

    private final TaskContext context;
    private final HeldReplies replies;
    private ShippingStatus.Acknowledgement state = ShippingStatus.Acknowledgement.ASYNC;

    /** The oldest zxid whose wait is measured, and the time at which this server had it. */
    private long awaitedZxid;

    private long awaitedSince;

    SemiSync(TaskContext context, HeldReplies replies) {
        this.context = context;
        this.replies = replies;
        this.awaitedSince = context.now;
    }

    ShippingStatus.Acknowledgement state() {
        return state;
    }

    void step() {
        // The slowest mirror counts, because a faster one need not include the written path.
        long confirmed = -1;
        for (Subscriber subscriber : context.state.subscribers().values()) {
            if (isAwaited(subscriber) && (confirmed < 0 || subscriber.neededZxid() < confirmed)) {
                confirmed = subscriber.neededZxid();
            }
        }
        long waited = context.now - awaitedSince;
        if (confirmed < 0) {
            state = ShippingStatus.Acknowledgement.ASYNC;
        } else if (state == ShippingStatus.Acknowledgement.ASYNC
                || (state == ShippingStatus.Acknowledgement.DEGRADED
                        && confirmed >= awaitedZxid
                        && waited < CAUGHT_UP_NANOS)) {
            state = ShippingStatus.Acknowledgement.SEMI_SYNC;
            waited = 0;
            awaitedZxid = 0;
            context.info("semi-sync is on: answers to writes wait for a mirror");
        }
        if (confirmed >= awaitedZxid || (!context.isServing && replies.bytes() == 0)) {
            awaitedZxid = context.zookeeper.zxid();
            awaitedSince = context.now;
        } else if (state == ShippingStatus.Acknowledgement.SEMI_SYNC
                && (waited >= TaskContext.SECOND || replies.isFull())) {
            state = ShippingStatus.Acknowledgement.DEGRADED;
            context.warn("semi-sync is off: "
                    + (replies.isFull()
                            ? "the answers that wait for a mirror fill their memory"
                            : "a mirror has not confirmed a write for a second")
                    + ". Until it catches up, answered writes can be lost with this ensemble");
        }
        replies.release(state == ShippingStatus.Acknowledgement.SEMI_SYNC ? confirmed : Long.MAX_VALUE);
    }

    /** A promoted mirror confirms nothing more. Its last report can reach the log after the fence, and still ask for waits. */
    private boolean isAwaited(Subscriber subscriber) {
        if (!subscriber.isSemiSync()) {
            return false;
        }
        SourceFence fence = context.state.fences().get(subscriber.id());
        return fence == null || fence.state() != SourceFence.State.FENCED;
    }
}
