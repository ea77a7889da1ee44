package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.LoadedSnapshot;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.server.files.TransferException;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.TreeExport;
import synod.tree.Acl;
import synod.tree.Stat;

/** Reader for the znodes of a file, in the order of the file. */
public final class SavedZnodes implements SnapshotStreamReader.Sink, TreeExport.Sink {
    static final SnapshotStreamReader.Sink IGNORED = new SavedZnodes(znode -> {});

    private final Consumer<StoredZnode> visitor;
    private final Map<Long, List<Acl>> lists = new HashMap<>(Map.of(TreeExport.OPEN_LIST, Acl.OPEN));

    private SavedZnodes(Consumer<StoredZnode> visitor) {
        this.visitor = visitor;
    }

    /**
     * Visits all znodes, or none if the file is damaged. The znodes of a file do not stay in memory. A folder is
     * loaded completely, because its log changes them.
     */
    public static void visit(Path file, Consumer<StoredZnode> visitor) throws TransferException {
        if (!Files.isRegularFile(file)) {
            TreeExport.write(SavedState.read(file, null).state().tree(), new SavedZnodes(visitor));
            return;
        }
        if (!SavedState.isOfZooKeeper(file)) {
            SavedState.readBackup(file, backup -> {
                LoadedSnapshot.visitZnodes(backup, file.toString(), visitor);
                return file;
            });
            return;
        }
        try {
            // The checksum is at the end, so the first pass only checks it.
            ZooKeeperFiles.readSnapshot(file, IGNORED);
            ZooKeeperFiles.readSnapshot(file, new SavedZnodes(visitor));
        } catch (IOException e) {
            throw new TransferException(file + " cannot be read: " + e.getMessage());
        }
    }

    @Override
    public void onSession(long id, int timeoutMillis) {
        // The visitor needs only znodes.
    }

    @Override
    public void onAccessList(long number, List<Acl> list) {
        lists.put(number, list);
    }

    @Override
    public void onZnode(StoredZnode znode) {
        visitor.accept(znode);
    }

    @Override
    public void onZnode(Bytes path, @Nullable Bytes data, long list, Stat stat, int creates, long lifetime) {
        visitor.accept(new StoredZnode(
                path,
                data,
                Objects.requireNonNull(lists.get(list)),
                stat.czxid(),
                stat.mzxid(),
                stat.ctime(),
                stat.mtime(),
                stat.version(),
                creates,
                stat.aversion(),
                lifetime,
                stat.pzxid()));
    }
}
