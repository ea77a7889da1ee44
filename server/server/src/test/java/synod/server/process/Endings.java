package synod.server.process;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Implementation of {@link FatalExit} that records the errors instead of ending the process. */
public final class Endings implements FatalExit {
    /** Recorded error. */
    public record Ending(ExitCode code, String line) {}

    private final BlockingQueue<Ending> endings = new LinkedBlockingQueue<>();

    @Override
    public void stop(ExitCode code, String line, @Nullable Throwable cause) {
        endings.add(new Ending(code, line));
    }

    /** Returns the next error, and fails if there is none within ten seconds. */
    public Ending await() throws InterruptedException {
        Ending ending = endings.poll(10, TimeUnit.SECONDS);
        if (ending == null) {
            throw new AssertionError("the process did not end");
        }
        return ending;
    }

    /** Returns true if there was no error. */
    public boolean isEmpty() {
        return endings.isEmpty();
    }
}
