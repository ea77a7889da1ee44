package synod.feature.backup;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import synod.replica.Node;
import synod.replica.wire.peer.ClusterId;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SideThread;
import synod.server.files.TransferException;
import synod.server.loop.NodeView;

/** Answers {@code GET /api/v1/backups}, which lists the scheduled backups of this cluster, or verifies one. For the event loop only. */
final class BackupRoute {
    private static final int MAX_BACKUPS = 1_000;

    private final @Nullable Path folder;
    private final NodeView node;
    private final SideThread files;

    /** @param folder the folder of {@code synod.backup.dir}; null if there is none */
    BackupRoute(@Nullable Path folder, NodeView node, SideThread files) {
        this.node = node;
        this.folder = folder;
        this.files = files;
    }

    /** Returns the name of the backup to verify; empty for the list. */
    static String nameIn(String rest) {
        return rest.startsWith("/") ? rest.substring(1) : rest;
    }

    void answer(ApiCall call) {
        String name = nameIn(call.request().rest());
        int limit = call.arguments().number("limit", 100, 1, MAX_BACKUPS);
        Node replica = node.replica();
        ClusterId cluster = replica == null ? ClusterId.UNKNOWN : replica.cluster();
        long ensemble = replica == null ? 0 : replica.ensembleId();
        // A server without data cannot tell which backups are its own, and its operator may need one.
        LongPredicate isOwn = id -> ensemble == 0 || id == ensemble || id == cluster.id() || cluster.outranks(id);
        files.run(call, () -> {
            JsonObject answer = name.isEmpty() ? list(limit, isOwn) : verify(name);
            return () -> call.answer(answer);
        });
    }

    private JsonObject list(int limit, LongPredicate isOwn) {
        try {
            List<BackupFolder.Entry> all = folder == null
                    ? List.of()
                    : BackupFolder.list(folder).stream()
                            .filter(entry -> isOwn.test(entry.name().ensemble()))
                            .toList();
            return JsonObject.of("total", all.size())
                    .with(
                            "backups",
                            all.stream().limit(limit).map(BackupRoute::json).toList());
        } catch (TransferException e) {
            throw ApiException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    private static JsonObject json(BackupFolder.Entry entry) {
        return JsonObject.of("name", entry.name().toString())
                .with("timeMillis", entry.name().timeMillis())
                .with("zxid", JsonObject.hex(entry.name().zxid()))
                .with("bytes", entry.bytes());
    }

    private JsonObject verify(String name) {
        // The form of the name keeps the caller within the folder.
        if (folder == null || BackupName.parse(name) == null || !Files.isRegularFile(folder.resolve(name))) {
            throw new ApiException(
                    ApiException.NOT_FOUND, "no_backup", "this server has no such backup: read the list again");
        }
        String damage = null;
        try {
            BackupWriter.verify(folder.resolve(name));
        } catch (TransferException e) {
            damage = String.valueOf(e.getMessage());
        }
        return JsonObject.of("name", name).with("good", damage == null).with("damage", damage);
    }
}
