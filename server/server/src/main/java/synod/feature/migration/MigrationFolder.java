package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.FeatureContext;
import synod.server.files.MigrationMark;
import synod.server.json.Json;

/** Answers the {@link FolderRequests} of a running server, and removes the {@link MigrationMark} after the finish. */
final class MigrationFolder {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long POLL_MILLIS = 200;

    private final FeatureContext context;
    private final MigrationCommands commands;
    private final Path dataDirectory;
    private final FolderRequests requests;

    /** A lasting failure needs only one line in the log. For the background thread. */
    private String lastFailure = "";

    private interface FileWork {
        void run() throws IOException;
    }

    MigrationFolder(FeatureContext context, MigrationCommands commands) {
        this.context = context;
        this.commands = commands;
        this.dataDirectory = context.configuration().dataDirectory();
        this.requests = new FolderRequests(dataDirectory);
    }

    // Ignore the future: the task ends with the event loop.
    @SuppressWarnings("FutureReturnValueIgnored")
    void start() {
        inBackground(requests::clear);
        context.loop().scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void poll() {
        boolean isFinished = commands.isFinished();
        inBackground(() -> {
            if (isFinished) {
                MigrationMark.delete(dataDirectory);
            }
            FolderRequests.Request request = requests.take();
            if (request != null) {
                context.loop().execute(() -> answer(request));
            }
        });
    }

    private void answer(FolderRequests.Request request) {
        String json = Json.compact(commands.run(request));
        inBackground(() -> requests.answer(request, json));
    }

    private void inBackground(FileWork work) {
        context.background().execute(() -> {
            try {
                work.run();
            } catch (IOException e) {
                if (!e.toString().equals(lastFailure)) {
                    lastFailure = e.toString();
                    log.warn("synod migrate cannot reach this server through {}: {}", dataDirectory, lastFailure);
                }
            }
        });
    }
}
