package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.internal.text.TypedText;
import synod.server.files.DurableFile;

/**
 * Passes the commands of a migration to a running server through two files in its data folder. This needs no admin port and no
 * token: a caller that may write to the folder controls the server anyway.
 *
 * @param dataDirectory the {@code dataDir} of the server
 */
public record FolderRequests(Path dataDirectory) {
    private static final long POLL_MILLIS = 20;

    /**
     * A command with the name and the arguments of its route.
     *
     * @param id connects the request with its answer
     */
    record Request(String id, String command, String to, String drop) {}

    private Path requestFile() {
        return dataDirectory.resolve("synod").resolve("migration.request");
    }

    private Path answerFile() {
        return dataDirectory.resolve("synod").resolve("migration.answer");
    }

    /**
     * Sends a command, and waits for the answer.
     *
     * @return the JSON of the answer; null if there is none in time
     */
    public @Nullable String send(String command, String to, String drop, int timeoutSeconds)
            throws IOException, InterruptedException {
        String id = UUID.randomUUID().toString();
        DurableFile.of(requestFile()).orNewWith("rw-r--r--").replace(String.join("\n", id, command, to, drop));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
        while (System.nanoTime() - deadline < 0) {
            String answer = Files.exists(answerFile()) ? TypedText.read(answerFile()) : "";
            if (answer.startsWith(id)) {
                return answer.substring(id.length());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        Files.deleteIfExists(requestFile());
        return null;
    }

    /** Removes the waiting request, and returns it. Returns null if there is none, or if it has another format. */
    @Nullable
    Request take() throws IOException {
        String[] lines;
        try {
            lines = TypedText.read(requestFile()).split("\n", -1);
        } catch (NoSuchFileException e) {
            return null;
        }
        Files.deleteIfExists(requestFile());
        return lines.length == 4 ? new Request(lines[0], lines[1], lines[2], lines[3]) : null;
    }

    /** Deletes a request that has waited while no server ran. Its sender may have given up. */
    void clear() throws IOException {
        Files.deleteIfExists(requestFile());
    }

    void answer(Request request, String json) throws IOException {
        DurableFile.of(answerFile()).replace(request.id + "\n" + json);
    }
}
