package synod.transactions.store;

import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.transactions.record.SharedFields;

/**
 * Page with some of the keys and their current values. Format of its files:
 *
 * <pre>
 *  int   magic
 *  int   version of the format, 1
 *  int   number of the page
 *  int   number of pages
 *  long  journal position up to which the page contains all changes
 *  list  keys and values
 *  int   CRC32C of all bytes before
 * </pre>
 */
final class StorePage {
    private static final int MAGIC = 0x53795067;
    private static final int VERSION = 1;

    private final int number;
    private final TreeMap<String, Bytes> values = new TreeMap<>();
    /** Position of the newest change. */
    private long changed;
    /** Position up to which the newest file contains all changes. */
    private long stored;
    /** Position of the oldest change that is not in a file, or 0. */
    private long dirtyFrom;

    private boolean isNextSecond;

    StorePage(int number) {
        this.number = number;
    }

    @Nullable
    Bytes value(String key) {
        return values.get(key);
    }

    void put(String key, @Nullable Bytes value, long position) {
        if (value == null) {
            values.remove(key);
        } else {
            values.put(key, value.compact());
        }
        changed = position;
        if (dirtyFrom == 0) {
            dirtyFrom = position;
        }
    }

    Map<String, Bytes> values() {
        return values;
    }

    long changed() {
        return changed;
    }

    long stored() {
        return stored;
    }

    long dirtyFrom() {
        return dirtyFrom;
    }

    /** Returns the name of the file to write next. The page has two files, which are written in turn. */
    String nextFile() {
        return file(number, isNextSecond);
    }

    /** Handles that the file of {@link #nextFile} is durable. */
    void stored(long position) {
        stored = position;
        dirtyFrom = 0;
        isNextSecond = !isNextSecond;
    }

    static String file(int number, boolean isSecond) {
        String digits = Integer.toString(number);
        return "page-" + "000".substring(digits.length()) + digits + (isSecond ? ".b" : ".a");
    }

    Bytes encode(int pages) {
        ByteWriter out = new ByteWriter(256);
        out.writeInt(MAGIC);
        out.writeInt(VERSION);
        out.writeInt(number);
        out.writeInt(pages);
        out.writeLong(changed);
        out.writeInt(values.size());
        values.forEach((key, value) -> {
            SharedFields.writeText(out, key);
            out.writeSized(value);
        });
        out.writeInt(checksum(Bytes.wrap(out.array(), 0, out.length())));
        return out.toBytes();
    }

    /** Loads one of the two files, unless the other one is newer. Ignores a damaged file. */
    void load(Bytes file, boolean isSecond, int pages) {
        if (file.length() < 2 * Integer.BYTES) {
            return;
        }
        try {
            ByteReader in = new ByteReader(file);
            if (in.readInt() != MAGIC || in.readInt() != VERSION) {
                return;
            }
            int ownNumber = in.readInt();
            int ownPages = in.readInt();
            long position = in.readLong();
            TreeMap<String, Bytes> content = new TreeMap<>();
            int size = in.readInt();
            for (int i = 0; i < size; i++) {
                content.put(SharedFields.readText(in), in.readSized().compact());
            }
            int length = file.length() - in.remaining();
            if (in.readInt() != checksum(file.slice(0, length)) || ownNumber != number) {
                return;
            }
            if (ownPages != pages) {
                throw new IllegalArgumentException(
                        "the store has " + ownPages + " pages, but the settings say " + pages);
            }
            if (position > stored) {
                values.clear();
                values.putAll(content);
                stored = position;
                changed = position;
                isNextSecond = !isSecond;
            }
        } catch (MalformedBytesException torn) {
            // A torn page: the older version is in the other file, or the changes are in the journal.
            return;
        }
    }

    private static int checksum(Bytes body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body.array(), body.offset(), body.length());
        return (int) checksum.getValue();
    }
}
