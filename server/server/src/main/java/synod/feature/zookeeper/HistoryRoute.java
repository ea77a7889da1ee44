package synod.feature.zookeeper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.kernel.Bytes;
import synod.replica.LogReplay;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.log.UnusableStateException;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.api.SlicedWork;
import synod.server.disk.FileDisk;
import synod.server.http.AdminArguments;
import synod.server.process.SpareMemory;
import synod.service.zookeeper.ClientMemory;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.commands.ChangeTracer;
import synod.service.zookeeper.commands.ZnodeChange;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.snapshot.DamagedSnapshotException;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Paths;

/** Answers {@code GET /api/v1/history/PATH}. Another thread replays the journal for each request, one at a time. */
final class HistoryRoute {
    private static final Logger log = LoggerFactory.getLogger("admin");
    private static final int MAX_CHANGES = 1_000;
    private static final long PAGE_BYTES = 4 << 20;
    private static final Pattern CURSOR = Pattern.compile("0x([0-7]?[0-9a-f]{1,15})-([0-9]{1,9})");

    /** A server can apply a slot before its own journal has it, and it can reuse a file during a replay. */
    private static final int ATTEMPTS = 4;

    private static final long PAUSE_NANOS = 250_000_000L;

    private record DataFiles(Path folder) implements LogReplay.Folder {
        @Override
        public List<String> names() {
            try (Stream<Path> files = Files.list(folder)) {
                return files.map(file -> file.getFileName().toString()).sorted().toList();
            } catch (IOException e) {
                throw new DiskFailureException("cannot list " + folder + ": " + e);
            }
        }

        @Override
        public DiskFile read(String name) {
            return FileDisk.readOnly(folder.resolve(name));
        }
    }

    /** The newest changes before a cursor, up to a number and a size. */
    private static final class Newest implements ChangeTracer.Receiver {
        private final int limit;
        private final long zxid;
        private final int part;
        private final ArrayDeque<ZnodeChange> changes = new ArrayDeque<>();
        private long bytes;

        /** The newest change for which the page had no room. */
        private @Nullable ZnodeChange older;

        private long sinceMillis;

        Newest(AdminArguments arguments) {
            limit = arguments.number("limit", 100, 1, MAX_CHANGES);
            Matcher cursor = CURSOR.matcher(arguments.text("before", "0x7fffffffffffffff-0"));
            if (!cursor.matches()) {
                throw new IllegalArgumentException("before must be the field next of the previous answer");
            }
            zxid = Long.parseLong(cursor.group(1), 16);
            part = Integer.parseInt(cursor.group(2));
        }

        void clear() {
            changes.clear();
            bytes = 0;
            older = null;
        }

        @Override
        public void onChange(ZnodeChange change) {
            if (change.zxid() < zxid || (change.zxid() == zxid && change.part() < part)) {
                changes.addFirst(change);
                bytes += change.bytes();
                while (changes.size() > limit || (bytes > PAGE_BYTES && changes.size() > 1)) {
                    older = changes.removeLast();
                    bytes -= older.bytes();
                }
            }
        }

        /** This also applies after the cursor. The present tree cannot tell it, because the znode may be gone. */
        @Override
        public void onHidden(Bytes path) {
            changes.removeIf(change -> Paths.contains(path, change.path()));
            bytes = changes.stream().mapToLong(ZnodeChange::bytes).sum();
        }

        @Nullable
        String next() {
            return older == null ? null : JsonObject.hex(older.zxid()) + "-" + (older.part() + 1);
        }
    }

    private final DataFiles journal;
    private final DataFiles snapshots;
    private final SlicedWork work;
    private final SideThread thread;
    private final SpareMemory spare;

    HistoryRoute(Path journal, Path snapshots, SlicedWork work, SideThread thread, SpareMemory spare) {
        this.spare = spare;
        this.journal = new DataFiles(journal);
        this.snapshots = new DataFiles(snapshots);
        this.work = work;
        this.thread = thread;
    }

    void answer(ApiCall call) {
        Node node = work.node();
        Bytes root = call.path();
        if (call.caller().firstHidden(node.tree(), root, root) != null
                || !call.caller().isAdmitted()) {
            throw ApiException.of(ErrorCode.NO_AUTH, root);
        }
        ClientMemory used = node.figures().memory();
        spare.onState(used.data().bytes() + used.sessions().bytes());
        long needed = LogReplay.bytesOf(node.tree());
        if (needed > spare.unusedBytes()) {
            throw new ApiException(
                    ApiException.TOO_LARGE,
                    "too_large",
                    "the history needs a second copy of the tree, with " + (needed >> 20) + " MiB, and the data leaves "
                            + (spare.unusedBytes() >> 20)
                            + " MiB free: ask a server with a larger heap, or raise -Xmx");
        }
        ChangeTracer.Scope scope = new ChangeTracer.Scope(
                root,
                call.arguments().flag("subtree", false),
                acl -> call.caller().may(Acl.READ, acl));
        Newest newest = new Newest(call.arguments());
        Status status = node.status();
        thread.run(call, () -> {
            for (int attempt = 1; !replay(status, scope, newest); attempt++) {
                if (attempt == ATTEMPTS) {
                    throw ApiException.unavailable(
                            "the files of this server do not lead to its present state at the moment, or the earlier tree is too"
                                    + " large for its heap: try again, or ask another server");
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            return () -> select(call, newest);
        });
    }

    private boolean replay(Status status, ChangeTracer.Scope scope, Newest newest) {
        try (SpareMemory.Loan loan = spare.lend()) {
            LogReplay replay = new LogReplay(journal, snapshots, status.appliedSlot(), loan::covers);
            for (LogReplay.Base base : replay.bases()) {
                newest.clear();
                if (replay.run(base, status.digest(), scope, newest)) {
                    newest.sinceMillis = replay.firstMillis();
                    return true;
                }
            }
        } catch (DiskFailureException | DamagedSnapshotException | UnusableStateException e) {
            log.info("cannot replay the journal for a history: {}", e.getMessage());
        }
        return false;
    }

    /** Leaves out the znodes that the caller could read then, and may not read now. */
    private void select(ApiCall call, Newest newest) {
        Iterator<ZnodeChange> changes = newest.changes.iterator();
        List<JsonObject> shown = new ArrayList<>();
        work.start(call, node -> {
            if (!changes.hasNext()) {
                call.answer(JsonObject.of("changes", shown)
                        .with("sinceMillis", newest.sinceMillis == 0 ? null : Long.valueOf(newest.sinceMillis))
                        .with("next", newest.next()));
                return true;
            }
            ZnodeChange change = changes.next();
            if (call.caller().firstHidden(node.tree(), call.path(), change.path()) == null) {
                shown.add(json(change, call.caller()));
            }
            return false;
        });
    }

    private static JsonObject json(ZnodeChange change, ApiCaller reader) {
        ZnodeRow before = change.before();
        ZnodeRow after = change.after();
        String op = before == null ? "create" : "delete";
        if (before != null && after != null) {
            op = before.mzxid() == after.mzxid() ? "acl" : "set";
        }
        Caller caller = change.caller();
        List<String> identities = ApiCaller.texts(caller == null ? List.of() : caller.identities());
        // The first identity of a client is its address.
        return JsonObject.of("zxid", JsonObject.hex(change.zxid()))
                .with("timeMillis", change.timeMillis())
                .with("path", Paths.text(change.path()))
                .with("op", op)
                .with("cause", JsonObject.word(change.cause()))
                .with(
                        "session",
                        caller == null || caller.session() == Caller.NO_SESSION
                                ? null
                                : JsonObject.hex(caller.session()))
                .with("address", identities.isEmpty() ? null : identities.get(0).substring("ip:".length()))
                .with("identities", identities.stream().skip(1).toList())
                .with("before", json(before, reader))
                .with("after", json(after, reader));
    }

    private static @Nullable JsonObject json(@Nullable ZnodeRow row, ApiCaller reader) {
        return row == null
                ? null
                : JsonObject.of("value", ZnodeFields.value(row.data()))
                        .with("version", row.version())
                        .with("acl", ZnodeFields.acl(row.acl(), reader))
                        .with("kind", ZnodeFields.kind(row));
    }
}
