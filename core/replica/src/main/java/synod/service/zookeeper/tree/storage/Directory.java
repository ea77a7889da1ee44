package synod.service.zookeeper.tree.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A znode that has children: its packed record and the table of its children. The table is ordered by (hash of the
 * name, name) and split into pages. The order depends only on the names. All servers therefore list the children in the
 * same order, and a name marks a place in the table even if the table changes. A change affects at most one page and
 * the list of pages. Even with a million children no operation rebuilds a table, and names with equal hashes cost only
 * a few more comparisons.
 */
public final class Directory {
    /** Two pages are merged if they have at most this many entries together. */
    private static final int MERGED = Page.MOST / 2;

    public byte[] record;
    /** The number of znodes below this one, at any depth. */
    public int descendants;
    /** The number of children. */
    private int count;

    private Page page;
    /** All pages, if there is more than one. {@link #page} is the first of them. */
    private Page @Nullable [] pages;
    /** The hash of the first entry of each page. */
    private int @Nullable [] firsts;

    private int pageCount = 1;

    public Directory(byte[] record) {
        this.record = record;
        page = new Page();
    }

    public int count() {
        return count;
    }

    public int pageCount() {
        return pageCount;
    }

    public Page page(int index) {
        return pages == null ? page : pages[index];
    }

    /** Finds the place of a name and stores it in {@code spot}. Returns true if the name exists. */
    public boolean find(int hash, byte[] array, int offset, int length, Spot spot) {
        int pageIndex = pages == null ? 0 : pageOf(pages, firsts(), hash, array, offset, length);
        Page candidate = page(pageIndex);
        int index = search(pageIndex, hash, array, offset, length);
        // Storing a reference costs a memory barrier of the garbage collector.
        if (spot.directory != this) {
            spot.directory = this;
        }
        if (spot.page != candidate) {
            spot.page = candidate;
        }
        spot.pageIndex = pageIndex;
        spot.hash = hash;
        spot.isFound = index >= 0;
        spot.index = index >= 0 ? index : -1 - index;
        return index >= 0;
    }

    /** Returns the entry with this name, or null. It is faster than {@link #find}, because it stores nothing. */
    @Nullable
    Object entryOf(int hash, byte[] array, int offset, int length) {
        int pageIndex = pages == null ? 0 : pageOf(pages, firsts(), hash, array, offset, length);
        int index = search(pageIndex, hash, array, offset, length);
        return index < 0 ? null : page(pageIndex).entries[index];
    }

    private int search(int pageIndex, int hash, byte[] array, int offset, int length) {
        int least = pageIndex == 0 ? Integer.MIN_VALUE : firsts()[pageIndex];
        int most = pages == null || pageIndex == pageCount - 1 ? Integer.MAX_VALUE : firsts()[pageIndex + 1];
        return page(pageIndex).search(hash, array, offset, length, least, most);
    }

    /** Returns the last page whose first entry is not greater than the name; the first page if there is none. */
    private int pageOf(Page[] pages, int[] firsts, int hash, byte[] array, int offset, int length) {
        int low = 1;
        int high = pageCount;
        while (low < high) {
            int middle = (low + high) >>> 1;
            boolean isBehind = firsts[middle] == hash
                    ? ZnodeRecord.compareName(array, offset, length, Page.record(pages[middle].entries[0])) < 0
                    : firsts[middle] > hash;
            if (isBehind) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low - 1;
    }

    /** Inserts an entry at the place that {@link #find} returned. */
    public void insert(Spot spot, Object entry) {
        count++;
        Page target = spot.page;
        int index = spot.index;
        if (target.isFull()) {
            if (index == target.used && spot.pageIndex == pageCount - 1) {
                // The entries arrive in the order of the table, as from a snapshot. Leave the full page full.
                addPage(pageCount, new Page(), spot.hash);
                page(pageCount - 1).insert(0, spot.hash, entry);
                return;
            }
            Page upper = target.split();
            addPage(spot.pageIndex + 1, upper, upper.hashes[0]);
            if (index > target.used) {
                index -= target.used;
                upper.insert(index, spot.hash, entry);
                return;
            }
        }
        target.insert(index, spot.hash, entry);
        if (index == 0 && firsts != null) {
            firsts[spot.pageIndex] = spot.hash;
        }
    }

    /** Adds an entry without a search, if it belongs at the end and the last page has room. Returns false otherwise. */
    public boolean append(int hash, Object entry) {
        Page last = page(pageCount - 1);
        if (last.used == 0 || last.isFull() || last.hashes[last.used - 1] >= hash) {
            return false;
        }
        last.append(hash, entry);
        count++;
        return true;
    }

    /** Removes the entry that {@link #find} found. */
    public void remove(Spot spot) {
        count--;
        spot.page.remove(spot.index);
        if (pages == null) {
            return;
        }
        if (spot.page.used == 0) {
            dropPage(spot.pageIndex);
            return;
        }
        if (spot.index == 0) {
            firsts()[spot.pageIndex] = spot.page.hashes[0];
        }
        if (spot.page.used < Page.MOST / 4) {
            mergeAround(spot.pageIndex);
        }
    }

    private void mergeAround(int index) {
        if (index + 1 < pageCount && page(index).used + page(index + 1).used <= MERGED) {
            page(index).absorb(page(index + 1));
            dropPage(index + 1);
        } else if (index > 0 && page(index - 1).used + page(index).used <= MERGED) {
            page(index - 1).absorb(page(index));
            dropPage(index);
        }
    }

    private void addPage(int index, Page added, int first) {
        if (pages == null || firsts == null) {
            pages = new Page[] {page, added, page, page};
            firsts = new int[] {page.hashes[0], first, 0, 0};
            pageCount = 2;
            return;
        }
        if (pageCount == pages.length) {
            int capacity = pageCount + (pageCount >> 1);
            pages = Arrays.copyOf(pages, capacity);
            firsts = Arrays.copyOf(firsts, capacity);
        }
        System.arraycopy(pages, index, pages, index + 1, pageCount - index);
        System.arraycopy(firsts, index, firsts, index + 1, pageCount - index);
        pages[index] = added;
        firsts[index] = first;
        pageCount++;
    }

    private void dropPage(int index) {
        Page[] all = pages;
        if (all == null) {
            return;
        }
        pageCount--;
        System.arraycopy(all, index + 1, all, index, pageCount - index);
        System.arraycopy(firsts(), index + 1, firsts(), index, pageCount - index);
        page = all[0];
        // Let the unused element refer to the first page, so that the removed page can be freed.
        all[pageCount] = page;
        if (pageCount == 1) {
            pages = null;
            firsts = null;
        }
    }

    private int[] firsts() {
        return java.util.Objects.requireNonNull(firsts);
    }

    /** A place in a table, with or without an entry. */
    public static final class Spot {
        Directory directory = NOWHERE;
        public int pageIndex;
        Page page = NO_PAGE;
        public int index;
        int hash;
        boolean isFound;

        private static final Page NO_PAGE = new Page();
        private static final Directory NOWHERE = new Directory(new byte[0]);

        public Object entry() {
            return page.entries[index];
        }

        void replace(Object entry) {
            page.entries[index] = entry;
        }
    }
}
