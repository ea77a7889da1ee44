package synod.server;

import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.process.ExitCode;
import synod.server.process.FatalExit;

/** Implementation of {@link FatalExit} that ends the process after its last log line is written. */
final class ProcessEnd implements FatalExit {
    private static final Logger log = LoggerFactory.getLogger("synod");

    private final AtomicBoolean isEnding = new AtomicBoolean();

    @Override
    public void stop(ExitCode code, String line, @Nullable Throwable cause) {
        if (!isEnding.compareAndSet(false, true)) {
            return;
        }
        try {
            log.error("{} (exit code {})", line, code.code(), cause);
            Logs.flush();
        } finally {
            Runtime.getRuntime().halt(code.code());
        }
    }
}
