package synod.service.zookeeper.tree;

import java.util.Arrays;
import synod.kernel.Bytes;
import synod.service.zookeeper.tree.storage.Directory;
import synod.service.zookeeper.tree.storage.Page;
import synod.service.zookeeper.tree.storage.SiblingRun;
import synod.service.zookeeper.tree.storage.ZnodeRecord;
import synod.tree.Hash64;

/**
 * Computes the digest of all znodes and access lists. It is a sum over the hash of each path and packed record, so the
 * order does not matter. A snapshot contains some znodes earlier than others.
 */
final class ContentDigest {
    private static final int FIRST_DEPTH = 16;

    private ContentDigest() {}

    /** Returns the hash of the root's path. */
    static long root() {
        return Hash64.SEED;
    }

    /** Returns the hash of a child's path. */
    static long child(long parent, byte[] array, int offset, int length) {
        return Hash64.fold(parent, array, offset, length);
    }

    /** Returns the hash of a path. */
    static long path(Bytes path) {
        long digest = root();
        byte[] array = path.array();
        int end = path.offset() + path.length();
        int start = path.offset() + 1;
        while (start < end) {
            int next = start;
            while (next < end && array[next] != '/') {
                next++;
            }
            digest = child(digest, array, start, next - start);
            start = next + 1;
        }
        return digest;
    }

    /** Returns the part of the digest that belongs to one znode. */
    static long znode(long path, byte[] record) {
        return Hash64.fold(path, record, 0, record.length);
    }

    /** Returns the part of the digest that belongs to these children of one parent. */
    static long siblings(long parent, SiblingRun run) {
        long sum = 0;
        for (int i = 0; i < run.length(); i++) {
            byte[] record = run.record(i);
            sum += znode(child(parent, record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record)), record);
        }
        return sum;
    }

    static long of(Tree tree) {
        long sum = tree.acls.digest() + znode(root(), tree.root.record);
        Directory[] directories = new Directory[FIRST_DEPTH];
        long[] paths = new long[FIRST_DEPTH];
        int[] next = new int[FIRST_DEPTH];
        int[] page = new int[FIRST_DEPTH];
        directories[0] = tree.root;
        paths[0] = root();
        int level = 0;
        while (level >= 0) {
            Directory directory = directories[level];
            if (page[level] == directory.pageCount()) {
                level--;
                continue;
            }
            Page current = directory.page(page[level]);
            if (next[level] == current.used) {
                page[level]++;
                next[level] = 0;
                continue;
            }
            Object entry = current.entries[next[level]++];
            byte[] record = Page.record(entry);
            long path = child(paths[level], record, ZnodeRecord.nameAt(record), ZnodeRecord.nameLength(record));
            sum += znode(path, record);
            if (entry instanceof Directory below) {
                level++;
                if (level == directories.length) {
                    directories = Arrays.copyOf(directories, 2 * level);
                    paths = Arrays.copyOf(paths, 2 * level);
                    next = Arrays.copyOf(next, 2 * level);
                    page = Arrays.copyOf(page, 2 * level);
                }
                directories[level] = below;
                paths[level] = path;
                next[level] = 0;
                page[level] = 0;
            }
        }
        return sum;
    }
}
