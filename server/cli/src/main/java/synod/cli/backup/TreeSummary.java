package synod.cli.backup;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.cli.backup.TreeDifference.Change;
import synod.cli.backup.TreeDifference.Field;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.Paths;

/**
 * Stands for a tree in a comparison, because the heap of a full server has no room for two trees. A temporary file has the path and the
 * fields of each znode, with digests for its data and its ACL. The heap keeps only a digest of each path.
 */
public final class TreeSummary implements AutoCloseable {
    private final MessageDigest sha;
    private final List<Field> fields = new ArrayList<>();
    private final FileChannel file;
    private final long[] paths;
    private int count;

    private TreeSummary(FileChannel file, int znodes) {
        this.file = file;
        paths = new long[znodes];
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each Java runtime must have SHA-256", e);
        }
        fields.add(new Field("data", node -> digest(node.data())));
        fields.add(new Field("acl", node -> digest(node.acl())));
        fields.addAll(TreeDifference.NUMBERS);
    }

    /** Summarizes a tree, and keeps no reference to it. The file in this folder lasts until {@link #close}. */
    public static TreeSummary of(Tree tree, Path folder) throws IOException {
        FileChannel file = FileChannel.open(
                Files.createTempFile(folder, "synod-", ".summary"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        TreeSummary summary = new TreeSummary(file, Math.toIntExact(tree.nodeCount()));
        try {
            summary.write(tree);
            return summary;
        } catch (IOException e) {
            summary.close();
            throw e;
        }
    }

    private void write(Tree tree) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
        Znode node = new Znode();
        try {
            ZnodeVisit.of(tree, path -> {
                if (TreeDifference.isBelow(path, Paths.ROOT)) {
                    tree.find(path, node);
                    paths[count++] = digest(path);
                    write(path, node, out);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        out.flush();
        Arrays.sort(paths, 0, count);
    }

    private void write(Bytes path, Znode node, DataOutputStream out) {
        try {
            out.writeInt(path.length());
            out.write(path.array(), path.offset(), path.length());
            for (Field field : fields) {
                out.writeLong(field.value().applyAsLong(node));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reports what {@link TreeDifference#between} reports for the summarized tree and a later one. */
    public void compare(Tree after, Consumer<TreeDifference> to) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
        Znode node = new Znode();
        for (int i = 0; i < count; i++) {
            Bytes path = Bytes.wrap(in.readNBytes(in.readInt()));
            boolean exists = after.find(path, node);
            List<String> changed = new ArrayList<>();
            for (Field field : fields) {
                long before = in.readLong();
                if (exists && before != field.value().applyAsLong(node)) {
                    changed.add(field.name());
                }
            }
            if (!exists || !changed.isEmpty()) {
                to.accept(new TreeDifference(exists ? Change.CHANGED : Change.DELETED, path, changed));
            }
        }
        ZnodeVisit.of(after, path -> {
            if (TreeDifference.isBelow(path, Paths.ROOT) && Arrays.binarySearch(paths, 0, count, digest(path)) < 0) {
                to.accept(new TreeDifference(Change.CREATED, path, List.of()));
            }
        });
    }

    private long digest(@Nullable Bytes bytes) {
        add(bytes);
        return ByteBuffer.wrap(sha.digest()).getLong();
    }

    private long digest(List<Acl> list) {
        for (Acl entry : list) {
            add(entry.perms());
            add(entry.scheme());
            add(entry.id());
        }
        return ByteBuffer.wrap(sha.digest()).getLong();
    }

    private void add(@Nullable Bytes bytes) {
        add(bytes == null ? -1 : bytes.length());
        if (bytes != null) {
            sha.update(bytes.array(), bytes.offset(), bytes.length());
        }
    }

    private void add(int number) {
        sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
