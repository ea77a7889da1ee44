package synod.cli.znodes;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.cli.client.VerbContext;

/** Warns that a command has done only a part of its work, after an exception, an error such as a full heap, or a signal. */
public final class EarlyEnd implements AutoCloseable {
    private static final long SIGNAL_MILLIS = 2_000;

    private final VerbContext context;
    private final Supplier<@Nullable String> warning;
    private final Thread hook = new Thread(this::onSignal, "synod-early-end");
    private volatile boolean isOver;

    /** @param warning returns null if the work has not begun. After a signal, another thread calls it */
    public EarlyEnd(VerbContext context, Supplier<@Nullable String> warning) {
        this.context = context;
        this.warning = warning;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Notes that the work is complete. */
    public void cancel() {
        isOver = true;
    }

    @Override
    public void close() {
        try {
            if (!isOver) {
                context.out().flush();
            }
        } finally {
            if (context.out().isClosed()) {
                // A failed output has its own message, and a closed pipe needs none.
                cancel();
            }
            warn();
            removeHook();
        }
    }

    private boolean removeHook() {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is ending, and the hook runs already.
            return false;
        }
    }

    /** Writes on another thread, because a full pipe must not keep the process alive. */
    private void onSignal() {
        Thread writer = new Thread(this::warn, "synod-early-end-warning");
        writer.start();
        try {
            writer.join(SIGNAL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void warn() {
        String text = isOver ? null : warning.get();
        isOver = true;
        if (text != null) {
            context.warn(text);
            context.err().flush();
        }
    }
}
