package synod.feature.migration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.LoadedSnapshot;
import synod.replica.wire.quorum.SnapshotStreamReader;
import synod.server.files.TransferException;
import synod.service.zookeeper.commands.ZnodeScan;
import synod.service.zookeeper.restore.SavedZnode;
import synod.service.zookeeper.tree.StoredZnode;
import synod.service.zookeeper.tree.TreeExport;
import synod.tree.Acl;
import synod.tree.Paths;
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
        visit(file, visitor, warning -> {});
    }

    /**
     * Like {@link #visit(Path, Consumer)}, and reports the findings in a folder.
     *
     * @throws TransferException also after the last znode of a folder that lacks writes
     */
    public static void visit(Path file, Consumer<StoredZnode> visitor, Consumer<String> warnings)
            throws TransferException {
        if (!Files.isRegularFile(file)) {
            SavedState saved = SavedState.read(file, null);
            TreeExport.write(saved.state().tree(), new SavedZnodes(visitor));
            saved.checked(LossPolicy.REFUSE, warnings);
            return;
        }
        if (!SavedState.isOfZooKeeper(file)) {
            visitBackup(file, visitor);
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

    /** Like {@link #visit}, for a backup of Synod. */
    public static ZnodeScan.Totals visitBackup(Path file, Consumer<StoredZnode> visitor) throws TransferException {
        return SavedState.readBackup(file, backup -> LoadedSnapshot.visitZnodes(backup, file.toString(), visitor));
    }

    /**
     * Returns the znodes at and below a path, each parent before its children. Of a backup, only these stay in memory. The files of
     * ZooKeeper are loaded completely, because only the whole tree shows if a snapshot needs its log.
     */
    public static Map<String, SavedZnode> subtree(Path file, Bytes root, Consumer<String> warnings)
            throws TransferException {
        if (!Files.isRegularFile(file) || SavedState.isOfZooKeeper(file)) {
            return SavedZnode.subtree(
                    SavedState.load(file, null, LossPolicy.REFUSE, warnings)
                            .state()
                            .tree(),
                    root);
        }
        Map<Bytes, SavedZnode> sorted = new TreeMap<>(Paths::compare);
        visitBackup(file, znode -> {
            Bytes path = znode.path().length() == 0 ? Paths.ROOT : znode.path();
            if (Paths.contains(root, path)) {
                sorted.put(path, new SavedZnode(znode.data(), znode.acl(), znode.lifetime(), znode.creates()));
            }
        });
        Map<String, SavedZnode> znodes = new LinkedHashMap<>();
        sorted.forEach((path, znode) -> znodes.put(Paths.text(path), znode));
        return znodes;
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
