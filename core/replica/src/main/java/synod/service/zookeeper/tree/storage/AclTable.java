package synod.service.zookeeper.tree.storage;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.service.zookeeper.access.BytesComparator;
import synod.service.zookeeper.access.InheritedAcls;
import synod.tree.Acl;
import synod.tree.Hash64;

/**
 * The access lists of all znodes. Each list is stored once, has a small number, and counts the znodes that use it. A
 * new list gets the smallest free number. Packed znodes contain these numbers, so they must be the same on every
 * server.
 */
public final class AclTable {
    /** The number of {@link Acl#OPEN}, which always exists and is not counted. */
    public static final int OPEN_ID = 0;

    /**
     * Lists with smaller numbers are in an array. The limit keeps the array small if a damaged snapshot contains a
     * large number.
     */
    private static final int DIRECT = 1 << 16;

    private static final int FIRST_CAPACITY = 8;
    private static final Comparator<List<Acl>> ORDER = AclTable::compare;

    private final TreeMap<List<Acl>, Entry> byList = new TreeMap<>(ORDER);
    private final TreeMap<Integer, Entry> byId = new TreeMap<>();
    private @Nullable Entry[] direct = new Entry[FIRST_CAPACITY];
    /** The free numbers that follow a used one. The smallest free number is always among them. */
    private final TreeSet<Integer> gapStarts = new TreeSet<>(List.of(OPEN_ID + 1));

    private long bytes;
    private long droppedBytes;
    private int markedLists;

    /** Returns true if a list has the mark of {@link InheritedAcls}. */
    public boolean hasMarks() {
        return markedLists > 0;
    }

    /** Returns the memory of all lists. */
    public long bytes() {
        return bytes;
    }

    /** Returns the memory of all lists that were removed. */
    public long droppedBytes() {
        return droppedBytes;
    }

    public boolean contains(List<Acl> list) {
        return isOpen(list) || byList.containsKey(list);
    }

    /** Returns the list with this number. */
    public List<Acl> list(int id) {
        return id == OPEN_ID ? Acl.OPEN : entry(id).list;
    }

    public boolean contains(int id) {
        return id == OPEN_ID || byId.containsKey(id);
    }

    /** Returns the number of lists, including the open one. */
    public int size() {
        return byId.size() + 1;
    }

    /** Returns the number of this list and counts one more znode. */
    public int acquire(List<Acl> list) {
        if (isOpen(list)) {
            return OPEN_ID;
        }
        Entry known = byList.get(list);
        if (known == null) {
            known = new Entry(gapStarts.first(), list);
            put(known);
        }
        known.count++;
        return known.id;
    }

    /**
     * Adds a list of a snapshot, with its number and without znodes. Returns false if the list or the number exists.
     */
    public boolean define(int id, List<Acl> list) {
        if (contains(id) || isOpen(list) || byList.containsKey(list)) {
            return false;
        }
        put(new Entry(id, list));
        return true;
    }

    /** Visits all lists except the open one, by their numbers. */
    public void forEach(BiConsumer<Integer, List<Acl>> visitor) {
        byId.forEach((id, entry) -> visitor.accept(id, entry.list));
    }

    /** Counts one more znode for the list with this number. */
    public void acquire(int id) {
        if (id != OPEN_ID) {
            entry(id).count++;
        }
    }

    /** Counts one znode less. Removes the list after the last one. */
    public void release(int id) {
        if (id == OPEN_ID) {
            return;
        }
        Entry entry = entry(id);
        entry.count--;
        if (entry.count == 0) {
            byList.remove(entry.list);
            byId.remove(id);
            markedLists -= InheritedAcls.isMarked(entry.list) ? 1 : 0;
            long freed = TreeMemory.of(entry.list);
            bytes -= freed;
            droppedBytes += freed;
            if (id < direct.length) {
                direct[id] = null;
            }
            gapStarts.remove(id + 1);
            if (contains(id - 1)) {
                gapStarts.add(id);
            }
        }
    }

    /** Returns true if every list except the open one has a znode. */
    public boolean isAllCounted() {
        for (Entry entry : byId.values()) {
            if (entry.count == 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns a digest of all numbers and lists. It does not depend on their order. */
    public long digest() {
        long sum = 0;
        for (Entry entry : byId.values()) {
            sum += digest(entry.id, entry.list);
        }
        return sum;
    }

    /** Returns the part of {@link #digest()} that belongs to one list. */
    public static long digest(int id, List<Acl> list) {
        long digest = Hash64.fold(Hash64.SEED, id);
        for (Acl acl : list) {
            digest = fold(fold(Hash64.fold(digest, acl.perms()), acl.scheme()), acl.id());
        }
        return digest;
    }

    private void put(Entry entry) {
        byList.put(entry.list, entry);
        byId.put(entry.id, entry);
        markedLists += InheritedAcls.isMarked(entry.list) ? 1 : 0;
        gapStarts.remove(entry.id);
        if (entry.id < Integer.MAX_VALUE && !contains(entry.id + 1)) {
            gapStarts.add(entry.id + 1);
        }
        bytes += TreeMemory.of(entry.list);
        if (entry.id < DIRECT) {
            if (entry.id >= direct.length) {
                direct = Arrays.copyOf(direct, Math.min(DIRECT, Math.max(entry.id + 1, 2 * direct.length)));
            }
            direct[entry.id] = entry;
        }
    }

    private Entry entry(int id) {
        Entry entry = id < direct.length ? direct[id] : byId.get(id);
        if (entry == null) {
            throw new InvariantViolationException("a znode refers to ACL " + id + ", which does not exist");
        }
        return entry;
    }

    private static long fold(long digest, @Nullable Bytes bytes) {
        return bytes == null
                ? Hash64.fold(digest, -1)
                : Hash64.fold(digest, bytes.array(), bytes.offset(), bytes.length());
    }

    @SuppressWarnings("ReferenceEquality") // The comparison is a shortcut for the shared list.
    public static boolean isOpen(List<Acl> list) {
        return list == Acl.OPEN || list.equals(Acl.OPEN);
    }

    private static int compare(List<Acl> one, List<Acl> other) {
        int order = Integer.compare(one.size(), other.size());
        for (int i = 0; order == 0 && i < one.size(); i++) {
            Acl a = one.get(i);
            Acl b = other.get(i);
            order = Integer.compare(a.perms(), b.perms());
            order = order != 0 ? order : compare(a.scheme(), b.scheme());
            order = order != 0 ? order : compare(a.id(), b.id());
        }
        return order;
    }

    /** Compares two texts. Stored lists have no nulls; a null would count as empty. */
    private static int compare(@Nullable Bytes one, @Nullable Bytes other) {
        return BytesComparator.BY_BYTES.compare(one == null ? Bytes.EMPTY : one, other == null ? Bytes.EMPTY : other);
    }

    private static final class Entry {
        final int id;
        final List<Acl> list;
        int count;

        Entry(int id, List<Acl> list) {
            this.id = id;
            this.list = list;
        }
    }
}
