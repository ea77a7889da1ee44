package synod.feature.mirror;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;

/** A link that passes all calls to another thread. It keeps them until its target exists. Any thread may call it. */
final class LinkRelay implements MirrorLink {
    private final Executor thread;
    private final ArrayDeque<Consumer<MirrorLink>> early = new ArrayDeque<>();
    private @Nullable MirrorLink target;
    private boolean isClosed;

    /** @param thread runs tasks one after the other, in order */
    LinkRelay(Executor thread) {
        this.thread = thread;
    }

    /** Returns a link that passes its calls to a target on another thread. */
    static MirrorLink to(Executor thread, MirrorLink target) {
        LinkRelay relay = new LinkRelay(thread);
        relay.target = target;
        return relay;
    }

    /** Sets the target. For the thread of the target only. */
    void connect(MirrorLink link) {
        target = link;
        while (!early.isEmpty()) {
            early.removeFirst().accept(link);
        }
    }

    /** Returns true if the caller has closed this link. For the thread of the target only. */
    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void send(MirrorMessage message) {
        thread.execute(() -> call(link -> link.send(message)));
    }

    @Override
    public void close(String reason) {
        thread.execute(() -> {
            call(link -> link.close(reason));
            isClosed = true;
        });
    }

    private void call(Consumer<MirrorLink> call) {
        if (isClosed) {
            return;
        }
        if (target == null) {
            early.addLast(call);
        } else {
            call.accept(target);
        }
    }
}
