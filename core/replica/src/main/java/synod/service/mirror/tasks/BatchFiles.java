package synod.service.mirror.tasks;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFailureException;
import synod.journal.DiskFile;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.Position;
import synod.tree.Hash64;

/**
 * The files of a change log or relay log. The methods block, and run on the disk's thread. The content can be created again, so
 * an error of the disk is a result and does not stop the server. After an error, only records with the right checksum count.
 *
 * <pre>
 * name   = generation-formation-zxid-time, in hexadecimal: the position before the first batch, and the time of creation
 * record = length:4 checksum:4 batch:length; the checksum is the CRC-32C of the batch, xor a hash of generation and format
 * </pre>
 */
final class BatchFiles {
    private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{8})-([0-9a-f]{16})-([0-9a-f]{16})");
    private static final HexFormat HEX = HexFormat.of();
    private static final int HEADER_BYTES = 8;

    /**
     * The content of the files.
     *
     * @param first the position before the first batch; none if there is no batch
     * @param error the reason why the last operation has failed, or null
     */
    record Extent(
            Position first,
            Position last,
            long bytes,
            @Nullable String error) {
        static final Extent EMPTY = new Extent(Position.NONE, Position.NONE, 0, null);
    }

    /**
     * The rule that deletes old files.
     *
     * @param neededZxid the entries after this zxid are needed
     * @param isCache true to keep entries that are not needed within the limits, and to delete needed ones beyond them
     */
    record Retention(long neededZxid, boolean isCache, long nowMillis) {}

    private static final class Part {
        final String name;
        final Position from;
        final long createdMillis;

        /** The offsets of some records, by the zxid before them. */
        final TreeMap<Long, Long> offsets = new TreeMap<>();

        long bytes;

        Part(String name, Position from, long createdMillis) {
            this.name = name;
            this.from = from;
            this.createdMillis = createdMillis;
            offsets.put(from.zxid(), 0L);
        }
    }

    private final long generation;
    private final MirrorSettings settings;
    private final TreeMap<Long, Part> parts = new TreeMap<>();

    /** The parts of the records that the next write appends. The entries of a batch are not copied. */
    private final List<ByteBuffer> pending = new ArrayList<>();

    private long pendingBytes;
    private Position last = Position.NONE;
    private boolean isLoaded;

    BatchFiles(long generation, MirrorSettings settings) {
        this.generation = generation;
        this.settings = settings;
    }

    /** Deletes the files of all other generations. Returns an error text, or an empty one. */
    static String keepOnly(Disk disk, List<Long> generations) {
        try {
            for (String name : disk.list()) {
                Matcher fields = NAME.matcher(name);
                if (fields.matches() && !generations.contains(HexFormat.fromHexDigitsToLong(fields.group(1)))) {
                    disk.delete(name);
                }
            }
            return "";
        } catch (DiskFailureException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Deletes old files, and appends the entries that are new. After a gap, the log begins again.
     *
     * @param restarts true to delete all files first
     */
    Extent write(Disk disk, List<ChangeBatch> batches, Retention retention, boolean restarts, boolean withFsync) {
        String error = null;
        try {
            load(disk);
            if (restarts || (!batches.isEmpty() && last.isBefore(batches.get(0).from()))) {
                while (!parts.isEmpty()) {
                    deleteFirst(disk);
                }
            }
            boolean isDiskFull = trim(disk, retention);
            if (!batches.isEmpty() && isDiskFull) {
                error = "less than " + (settings.reserveBytes() >> 20) + " MiB are free on the disk";
            } else {
                append(disk, batches, retention.nowMillis, withFsync);
            }
        } catch (DiskFailureException e) {
            isLoaded = false;
            error = String.valueOf(e.getMessage());
        }
        return new Extent(parts.isEmpty() ? Position.NONE : parts.firstEntry().getValue().from, last, bytes(), error);
    }

    private long bytes() {
        long bytes = 0;
        for (Part part : parts.values()) {
            bytes += part.bytes;
        }
        return bytes;
    }

    /** Finds the files, and removes an incomplete end. */
    private void load(Disk disk) {
        if (isLoaded) {
            return;
        }
        parts.clear();
        last = Position.NONE;
        for (String name : disk.list()) {
            Matcher fields = NAME.matcher(name);
            if (fields.matches() && HexFormat.fromHexDigitsToLong(fields.group(1)) == generation) {
                Position from = new Position(
                        HexFormat.fromHexDigits(fields.group(2)),
                        HexFormat.fromHexDigitsToLong(fields.group(3)),
                        Position.UNCOUNTED);
                Part part = new Part(name, from, HexFormat.fromHexDigitsToLong(fields.group(4)));
                try (DiskFile file = disk.open(name)) {
                    part.bytes = file.size();
                }
                Part older = parts.put(from.zxid(), part);
                if (older != null) {
                    disk.delete(older.name);
                }
            }
        }
        while (!parts.isEmpty() && last.isNone()) {
            Part newest = parts.lastEntry().getValue();
            newest.bytes = scan(disk, newest, newest.from.zxid(), batch -> {
                last = batch.to();
                return true;
            });
            try (DiskFile file = disk.open(newest.name)) {
                file.truncate(newest.bytes);
            }
            if (last.isNone()) {
                disk.delete(parts.pollLastEntry().getValue().name);
            }
        }
        isLoaded = true;
    }

    /** Deletes old files. Returns true if the disk then has less free space than the reserve. */
    private boolean trim(Disk disk, Retention retention) {
        while (true) {
            boolean isDiskFull = disk.freeBytes() < settings.reserveBytes();
            if (parts.isEmpty()) {
                return isDiskFull;
            }
            Map.Entry<Long, Part> next = parts.higherEntry(parts.firstKey());
            boolean isNeeded = (next == null ? last.zxid() : next.getKey()) > retention.neededZxid;
            boolean isOld = next != null
                    && (!retention.isCache
                            || bytes() > settings.keptBytes()
                            || retention.nowMillis - next.getValue().createdMillis > settings.keptMillis());
            boolean isShort = bytes() >= settings.maxBytes() || isDiskFull;
            if (!(isNeeded ? retention.isCache && isShort : isOld || isShort)) {
                return isDiskFull;
            }
            deleteFirst(disk);
        }
    }

    private void deleteFirst(Disk disk) {
        disk.delete(parts.pollFirstEntry().getValue().name);
        last = parts.isEmpty() ? Position.NONE : last;
    }

    private void append(Disk disk, List<ChangeBatch> batches, long nowMillis, boolean withFsync) {
        pending.clear();
        pendingBytes = 0;
        for (ChangeBatch whole : batches) {
            if (!last.isBefore(whole.to())) {
                continue;
            }
            ChangeBatch batch = last.isNone() ? whole : whole.between(last, whole.to());
            if (parts.isEmpty() || parts.lastEntry().getValue().bytes + pendingBytes >= settings.segmentBytes()) {
                flush(disk, true);
                Position from = batch.from();
                String name = String.join(
                        "-",
                        HEX.toHexDigits(generation),
                        HEX.toHexDigits(from.formation()),
                        HEX.toHexDigits(from.zxid()),
                        HEX.toHexDigits(nowMillis));
                parts.put(from.zxid(), new Part(name, from, nowMillis));
                disk.open(name).close();
                disk.fsyncDirectory();
            }
            Part newest = parts.lastEntry().getValue();
            remember(newest, batch, newest.bytes + pendingBytes);
            ByteWriter head = new ByteWriter(64);
            head.writeInt(batch.bytes());
            int checksumAt = head.reserveInt();
            batch.writeHeader(head);
            Bytes entries = batch.encoded();
            head.setInt(
                    checksumAt,
                    checksum(Bytes.wrap(head.array(), HEADER_BYTES, head.length() - HEADER_BYTES), entries));
            pending.add(ByteBuffer.wrap(head.array(), 0, head.length()));
            pending.add(ByteBuffer.wrap(entries.array(), entries.offset(), entries.length()));
            pendingBytes += HEADER_BYTES + batch.bytes();
            last = batch.to();
        }
        flush(disk, withFsync);
    }

    /** Keeps the offset of a record, so that a later read need not begin at the start of the file. */
    private void remember(Part part, ChangeBatch batch, long offset) {
        if (offset >= part.offsets.lastEntry().getValue() + settings.batchBytes()) {
            part.offsets.put(batch.from().zxid(), offset);
        }
    }

    private void flush(Disk disk, boolean withFsync) {
        if (!parts.isEmpty() && (withFsync || pendingBytes > 0)) {
            Part newest = parts.lastEntry().getValue();
            try (DiskFile file = disk.open(newest.name)) {
                file.write(newest.bytes, pending);
                newest.bytes += pendingBytes;
                pending.clear();
                pendingBytes = 0;
                if (withFsync) {
                    file.fsync();
                }
            }
        }
    }

    private int checksum(Bytes... parts) {
        CRC32C crc = new CRC32C();
        for (Bytes part : parts) {
            crc.update(part.array(), part.offset(), part.length());
        }
        return (int) (crc.getValue() ^ Hash64.fold(generation, MirrorMessage.FORMAT));
    }

    /** Returns some batches. The first one has the entry after a zxid. Returns none if that entry is missing or unreadable. */
    List<ChangeBatch> read(Disk disk, long after) {
        List<ChangeBatch> found = new ArrayList<>();
        long[] room = {2L * settings.batchBytes()};
        try {
            load(disk);
            Map.Entry<Long, Part> part = parts.floorEntry(after);
            if (part != null) {
                scan(disk, part.getValue(), after, batch -> {
                    if (batch.to().zxid() > after) {
                        found.add(batch);
                        room[0] -= batch.bytes();
                    }
                    return room[0] > 0;
                });
            }
        } catch (DiskFailureException e) {
            // The caller reports the missing entries, and the next write reports a lasting error.
            isLoaded = false;
        }
        return found;
    }

    /** Visits intact and consecutive batches, from one at or before a zxid, while the visitor returns true. Returns their end. */
    private long scan(Disk disk, Part part, long zxid, Predicate<ChangeBatch> visitor) {
        Map.Entry<Long, Long> start = part.offsets.floorEntry(zxid);
        long expected = start.getKey();
        long offset = start.getValue();
        try (DiskFile file = disk.open(part.name)) {
            while (true) {
                ChangeBatch batch = readRecord(file, offset, part.bytes);
                if (batch == null || batch.from().zxid() != expected) {
                    return offset;
                }
                remember(part, batch, offset);
                expected = batch.to().zxid();
                offset += HEADER_BYTES + batch.bytes();
                if (!visitor.test(batch)) {
                    return offset;
                }
            }
        }
    }

    /** Returns null at the end of the file, and for a damaged or unreadable record. */
    private @Nullable ChangeBatch readRecord(DiskFile file, long offset, long size) {
        try {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
            int length = file.read(offset, header) == HEADER_BYTES ? header.getInt(0) : -1;
            if (length < 0 || length > size - offset - HEADER_BYTES) {
                return null;
            }
            byte[] body = new byte[length];
            boolean isIntact = file.read(offset + HEADER_BYTES, ByteBuffer.wrap(body)) == length
                    && checksum(Bytes.wrap(body)) == header.getInt(Integer.BYTES);
            return isIntact ? ChangeBatch.read(new ByteReader(Bytes.wrap(body))) : null;
        } catch (MalformedBytesException | DiskFailureException e) {
            return null;
        }
    }
}
