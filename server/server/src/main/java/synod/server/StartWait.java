package synod.server;

import java.io.IOException;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.process.OutageException;

/** Repeats a start that has failed because of an {@link OutageException}, when the outage has ended. */
final class StartWait {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final int REMINDER_SECONDS = 60;

    /** Many refused logins can lock an account. */
    private static final int DOUBTFUL_PAUSE_SECONDS = 30;

    /** This is enough to set a clock after a boot. Then the exit code must show the mistake. */
    private static final int DOUBTFUL_SECONDS = 300;

    /** A start that changes nothing if it fails because of an outage. */
    interface Start<T> {
        T run() throws IOException;
    }

    /** The places besides the log that show a wait. */
    interface Display {
        /** The server waits for this outage now. */
        void show(OutageException outage);

        /** The wait has ended. */
        void clear();
    }

    private final Display display;
    private final IntConsumer pause;
    private int doubtfulSeconds;

    /** @param pause waits for this many seconds */
    StartWait(Display display, IntConsumer pause) {
        this.display = display;
        this.pause = pause;
    }

    /** Returns the result of the first start that succeeds. Throws the first failure that is not worth a wait. */
    <T> T run(Start<T> start) throws IOException {
        while (true) {
            try {
                return start.run();
            } catch (IOException | RuntimeException e) {
                if (!(e.getCause() instanceof OutageException outage) || isHopeless(outage)) {
                    throw e;
                }
                try {
                    await(outage);
                } finally {
                    display.clear();
                }
            }
        }
    }

    private boolean isHopeless(OutageException outage) {
        return outage.isDoubtful() && doubtfulSeconds >= DOUBTFUL_SECONDS;
    }

    private void await(OutageException first) {
        String shown = null;
        int silentSeconds = 0;
        for (OutageException outage = first; outage != null; outage = outage.again()) {
            if (isHopeless(outage)) {
                return;
            }
            if (!Objects.equals(shown, outage.getMessage()) || silentSeconds >= REMINDER_SECONDS) {
                shown = outage.getMessage();
                silentSeconds = 0;
                display.show(outage);
                log.warn("waiting for {}: {}", outage.subject(), shown);
            }
            int seconds = outage.isDoubtful() ? DOUBTFUL_PAUSE_SECONDS : 1;
            pause.accept(seconds);
            silentSeconds += seconds;
            doubtfulSeconds += outage.isDoubtful() ? seconds : 0;
        }
        log.info("the wait for {} has ended: starting", first.subject());
    }
}
