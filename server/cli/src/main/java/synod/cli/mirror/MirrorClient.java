package synod.cli.mirror;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminOptions;
import synod.cli.output.HumanText;
import synod.kernel.JsonPart;
import synod.server.files.DurableFile;
import synod.server.files.TransferException;
import synod.server.json.Json;
import synod.service.mirror.state.Position;

/** The steps of {@code synod mirror} that need several requests to a server. */
final class MirrorClient {
    private static final Duration TIMEOUT = Duration.ofMinutes(11);
    private static final long POLL_MILLIS = 100;
    private static final int POLLS_PER_PROGRESS = 20;

    private final AdminOptions options;
    private final AdminClient client;
    private final PrintWriter out;

    MirrorClient(AdminOptions options, PrintWriter out) {
        this.options = options;
        this.client = options.client();
        this.out = out;
    }

    /** Runs a command. The server answers or gives up before the timeout. */
    JsonPart run(String command, Map<String, String> arguments) throws InterruptedException {
        return client.run(command, arguments, client.atLeast(TIMEOUT));
    }

    JsonPart status() throws InterruptedException {
        return client.run("mirrors");
    }

    static JsonPart find(JsonPart status, String name) {
        List<JsonPart> all = status.at("mirrors").list();
        return all.stream()
                .filter(mirror -> mirror.is("name", name))
                .findFirst()
                .orElseThrow(() -> failure("there is no mirror " + name + ". The mirrors are "
                        + all.stream().map(mirror -> mirror.shown("name")).toList()));
    }

    private static AdminException failure(String text) {
        return new AdminException(AdminException.FAILED, text);
    }

    /** Waits for the end of a copy. Gives up if the links to all servers of the source fail without progress. */
    void awaitCopy(String name) throws InterruptedException {
        long allowed = 0;
        long copied = -1;
        for (int polls = 1; ; polls++) {
            JsonPart mirror = find(status(), name);
            if (mirror.flag("copying") && mirror.is("apply", "stopped")) {
                throw failure("the copy waits for the apply task: run synod mirror start " + name);
            }
            if (!mirror.is("apply", "copying") && !mirror.is("io", "connecting") && !mirror.is("io", "refused")) {
                out.println("The mirror " + name + " is at " + mirror.shown("applied") + ": io " + mirror.shown("io")
                        + ", apply " + mirror.shown("apply") + ".");
                return;
            }
            if (mirror.is("io", "refused") && !mirror.flag("receives")) {
                throw copyFailure(mirror, mirror.shown("lastIoError"));
            }
            if (mirror.is("io", "stopped")) {
                throw failure("the copy waits for the I/O task: run synod mirror start " + name);
            }
            if (copied != mirror.number("copiedZnodes")) {
                copied = mirror.number("copiedZnodes");
                allowed = mirror.number("retries");
            }
            if (mirror.has("lastIoError")
                    && mirror.number("retries")
                            > allowed + mirror.at("source").texts().size() + 1) {
                throw copyFailure(
                        mirror,
                        mirror.shown("lastIoError") + ". The mirror " + name
                                + " goes on trying, see synod mirror status");
            }
            if (polls % POLLS_PER_PROGRESS == 0) {
                out.println(mirror.is("io", "connecting") ? "connecting" : MirrorText.progress(mirror));
            }
            if (polls == POLLS_PER_PROGRESS && mirror.is("io", "standby")) {
                out.println("Only the leader reads Apache ZooKeeper. Ask it for errors, with synod mirror status.");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** A mirror stays after its first copy has failed, which matters if it was added to the wrong ensemble. */
    private static AdminException copyFailure(JsonPart mirror, String reason) {
        if (mirror.has("applied")) {
            return failure(reason);
        }
        return failure(reason + ". This ensemble now refuses writes to the mirrored paths. synod mirror remove "
                + mirror.shown("name") + " allows them again, but restores no overwritten znodes");
    }

    /** Refuses a switch that could lose the files of the source's lock service. */
    void checkLockFiles(String name) throws InterruptedException {
        JsonPart status = status();
        JsonPart mirror = find(status, name);
        // The server has a better reason to refuse these.
        if (MirrorText.isPromoted(mirror) || mirror.is("io", "stopped")) {
            return;
        }
        String obstacle = SourceLocks.obstacle(client, status, mirror);
        if (obstacle != null) {
            throw failure(obstacle);
        }
    }

    /** Prints each step of a promotion until its end. */
    void awaitPromotion(String name) throws InterruptedException {
        for (String shown = ""; ; Thread.sleep(POLL_MILLIS)) {
            JsonPart server = status();
            JsonPart mirror = find(server, name);
            if (mirror.is("phase", "following")) {
                throw failure("the promotion was cancelled: " + mirror.shown("cancellation")
                        + ". The mirror follows its source again");
            }
            if (!mirror.is("phase", shown)) {
                shown = mirror.shown("phase");
                out.println("The mirror " + name + " " + MirrorText.phase(mirror) + ".");
            }
            if (MirrorText.isPromoted(mirror)) {
                MirrorText.lockDelay(server).forEach(out::println);
                if (mirror.flag("zookeeper")) {
                    out.println(MirrorText.ZOOKEEPER_NOT_FENCED);
                } else if (mirror.flag("whole")) {
                    out.println(
                            "To allow a failback, let the old source follow this ensemble: run synod mirror add there.");
                }
                return;
            }
        }
    }

    /** Prints the effect of a promotion, and the command that begins it. */
    void plan(String name, boolean asItIs) throws InterruptedException {
        JsonPart status = status();
        JsonPart mirror = find(status, name);
        if (MirrorText.isPromoted(mirror)) {
            throw failure("the mirror " + name + " was promoted already");
        }
        if (!mirror.has("applied")) {
            throw failure("the mirror " + name + " has no complete copy yet");
        }
        if (!asItIs
                && (mirror.flag("copying")
                        || mirror.is("apply", "stopped")
                        || mirror.is("apply", "failed")
                        || mirror.has("stopsBeforeZxid")
                        || mirror.has("stopsBeforeMillis"))) {
            throw failure("the mirror " + name
                    + " cannot apply all that it has received, see synod mirror status. Start or repair it, or add --as-it-is to promote it at "
                    + mirror.shown("applied"));
        }
        MirrorText.plan(status, mirror, asItIs).forEach(out::println);
        if (MirrorText.isReachable(mirror) && !asItIs) {
            out.println(
                    "The source answers, so nothing needs to be lost:\n  synod mirror switch " + name + options.text());
        }
        out.println("To accept the loss:\n  synod mirror promote " + name + (asItIs ? " --as-it-is" : "") + " --apply "
                + mirror.shown(asItIs ? "applied" : "received") + options.text());
    }

    /**
     * Reads a log up to its present end.
     *
     * @param name the mirror whose relay log is read; null for the change log
     * @param after null for all entries that wait in a relay log, or for the whole change log
     * @param filter further arguments of {@code mirror_log}
     */
    void read(@Nullable String name, @Nullable String after, Map<String, String> filter, Consumer<JsonPart> events)
            throws InterruptedException {
        JsonPart status = status();
        JsonPart log = name == null ? status : find(status, name);
        String first = name == null ? "oldest" : "applied";
        if (!log.has(first)) {
            throw failure(
                    name == null
                            ? "this ensemble has no change log: it begins with the first mirror or reader of /changes. To read a relay log, name its mirror"
                            : "the mirror " + name + " has no complete copy yet");
        }
        Position end = Position.parse(log.shown(name == null ? "position" : "received"));
        Map<String, String> arguments = new LinkedHashMap<>(filter);
        if (name != null) {
            arguments.put("name", name);
        }
        for (String next = after == null ? log.shown(first) : after;
                Position.parse(next).isBefore(end); ) {
            arguments.put("after", next);
            JsonPart answer = run("mirror_log", arguments);
            if (!answer.has("next")) {
                throw failure("this server does not have the entries after " + next
                        + " any more. Ask another server, or begin after " + log.shown(first));
            }
            answer.at("events").list().forEach(events);
            next = answer.shown("next");
        }
    }

    /** Refuses to drop a relay log that may have the only copy of its entries. */
    void checkRemoval(JsonPart mirror) {
        String name = mirror.shown("name");
        long waiting = mirror.number("entriesToApply");
        if (waiting > 0 && (mirror.is("io", "connecting") || mirror.is("io", "refused")) && mirror.flag("receives")) {
            throw failure("the mirror " + name + " has no link to its source, and has not applied "
                    + HumanText.count(waiting, "received entry", "received entries")
                    + ". To keep everything, run synod mirror promote. Otherwise run synod mirror stop first");
        }
    }

    /** Writes the changes that only this ensemble has to a new file, before a new copy replaces them. */
    void saveBranch(JsonPart mirror) throws InterruptedException {
        if (MirrorText.isPromoted(mirror)) {
            throw failure(
                    "the mirror " + mirror.shown("name")
                            + " was promoted, so this ensemble may have the only copy of its writes. Nothing has changed: see synod mirror status");
        }
        if (!mirror.has("branchedAt")) {
            if (mirror.is("io", "refused") && mirror.has("applied")) {
                throw failure(
                        "the source refuses this mirror, which may have the only copy of its data: see synod mirror status."
                                + " Nothing has changed. To erase that data, run synod backup save, and add --discard-branch");
            }
            if (mirror.is("io", "connecting")
                    || mirror.is("io", "full")
                    || mirror.is("io", "standby")
                    || !mirror.flag("receives")) {
                throw failure(
                        "the mirror has no link to its source, so a branch cannot be saved: see synod mirror status. Or run synod backup save, and add --discard-branch");
            }
            return;
        }
        String after = mirror.shown("branchedAt");
        String stem = "branch-" + mirror.shown("name") + "-" + after.substring(after.indexOf(':') + 1);
        try {
            if (mirror.number("entriesToApply") > 0) {
                saveChanges(mirror.shown("name"), null, newFile(stem + "-unapplied.jsonl"));
            }
            if (MirrorText.canListBranch(status(), mirror)) {
                saveChanges(null, after, newFile(stem + ".jsonl"));
            } else {
                Path file = client.download(newFile(stem + ".backup"), false);
                out.println("No change log lists the branch, so all data of this ensemble is saved in " + file
                        + ". To copy znodes back, use synod restore --from.");
            }
        } catch (IOException | AdminException | TransferException e) {
            throw failure("cannot save the branch (" + (e instanceof IOException ? e : e.getMessage())
                    + "). Nothing has changed. Try again, or run synod backup save and add --discard-branch");
        }
    }

    private static Path newFile(String name) throws IOException {
        Path file = Path.of(name);
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(name);
        }
        return file;
    }

    private void saveChanges(@Nullable String name, @Nullable String after, Path file)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        read(name, after, Map.of(), event -> lines.add(Json.compact(event.value())));
        // The file has data and access lists, whatever these allow.
        DurableFile.secret(file).replace(lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
        out.println("Saved " + HumanText.count(lines.size(), "change", "changes") + " of the branch in " + file + ".");
    }
}
