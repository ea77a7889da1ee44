package synod.transactions.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.Bytes;
import synod.transactions.record.StoreEntry.PageMark;
import synod.transactions.record.StoreJournal;
import synod.transactions.record.StoreRule;
import synod.transactions.record.UnreadableStoreException;

/** Pages with all keys and their current values. */
final class StorePages {
    private static final String PREFIX = "page-";
    private static final int MAX_BYTES = 1 << 30;

    private final Disk disk;
    private final List<StorePage> pages = new ArrayList<>();

    private StorePages(Disk disk) {
        this.disk = disk;
    }

    /** Loads the pages of a disk. A page without an intact file is empty; {@link #check} finds out if data is missing. */
    static StorePages load(Disk disk, int count) {
        StorePages loaded = new StorePages(disk);
        for (int number = 0; number < count; number++) {
            StorePage page = new StorePage(number);
            for (boolean isSecond : new boolean[] {false, true}) {
                String name = StorePage.file(number, isSecond);
                if (disk.exists(name)) {
                    page.load(read(disk, name), isSecond, count);
                }
            }
            loaded.pages.add(page);
        }
        return loaded;
    }

    /** Returns true if the disk contains pages. */
    static boolean isStored(Disk disk) {
        return disk.list().stream().anyMatch(name -> name.startsWith(PREFIX));
    }

    /** Deletes all pages of the disk. */
    static void drop(Disk disk) {
        for (String name : disk.list()) {
            if (name.startsWith(PREFIX)) {
                disk.delete(name);
            }
        }
        disk.fsyncDirectory();
    }

    private static Bytes read(Disk disk, String name) {
        try (DiskFile file = disk.open(name)) {
            long size = file.size();
            if (size > MAX_BYTES) {
                throw new UnreadableStoreException(name + " has " + size + " bytes, more than any page");
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            int length = file.read(0, content);
            return Bytes.wrap(content.array(), 0, Math.max(0, length));
        }
    }

    @Nullable
    Bytes value(String key) {
        return page(key).value(key);
    }

    void put(String key, @Nullable Bytes value, long position) {
        page(key).put(key, value, position);
    }

    /** Returns the position up to which the page of {@code key} contains all changes. */
    long changed(String key) {
        return page(key).changed();
    }

    /** Returns all keys with their values. */
    Map<String, Bytes> values() {
        TreeMap<String, Bytes> values = new TreeMap<>();
        pages.forEach(page -> values.putAll(page.values()));
        return values;
    }

    /** Writes the {@code count} pages with the oldest changes. */
    void store(int count, StoreJournal journal) {
        List<StorePage> dirty = new ArrayList<>();
        for (StorePage page : pages) {
            if (page.dirtyFrom() > 0) {
                dirty.add(page);
            }
        }
        dirty.sort((one, other) -> Long.compare(one.dirtyFrom(), other.dirtyFrom()));
        for (StorePage page : dirty.subList(0, Math.min(count, dirty.size()))) {
            store(page, journal);
        }
    }

    private void store(StorePage page, StoreJournal journal) {
        long position = page.changed();
        if (position > journal.forced()) {
            journal.fsync();
        }
        if (position > journal.forced()) {
            throw StoreRule.W1.broken(
                    "change " + position + " is not durable: the journal is durable up to " + journal.forced());
        }
        String name = page.nextFile();
        boolean isNew = !disk.exists(name);
        try (DiskFile file = disk.open(name)) {
            Bytes content = page.encode(pages.size());
            file.write(0, ByteBuffer.wrap(content.array(), content.offset(), content.length()));
            file.fsync();
        }
        if (isNew) {
            disk.fsyncDirectory();
        }
        page.stored(position);
    }

    /** Returns the state of each page for a checkpoint. */
    List<PageMark> marks() {
        List<PageMark> marks = new ArrayList<>();
        for (StorePage page : pages) {
            marks.add(new PageMark(page.stored(), page.dirtyFrom()));
        }
        return marks;
    }

    /**
     * Compares the loaded pages with a checkpoint.
     *
     * @throws UnreadableStoreException if a page is older than in the checkpoint, or newer than the journal
     */
    void check(List<PageMark> marks, long last) {
        for (int number = 0; number < pages.size(); number++) {
            long stored = pages.get(number).stored();
            long least = marks.isEmpty() ? 0 : marks.get(number).stored();
            if (stored < least) {
                throw new UnreadableStoreException(
                        "page " + number + " contains changes up to " + stored + ", but the checkpoint says " + least);
            }
            if (stored > last) {
                throw new UnreadableStoreException(
                        "page " + number + " contains change " + stored + ", but the journal ends at " + last);
            }
        }
    }

    int size() {
        return pages.size();
    }

    private StorePage page(String key) {
        CRC32C hash = new CRC32C();
        hash.update(key.getBytes(StandardCharsets.UTF_8));
        return pages.get((int) (hash.getValue() % pages.size()));
    }
}
