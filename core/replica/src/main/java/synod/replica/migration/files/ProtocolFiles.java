package synod.replica.migration.files;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import synod.journal.Disk;
import synod.journal.DiskFile;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.UnusableStateException;
import synod.replica.migration.SwitchRule;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.zab.Zxid;

/**
 * Replaces the journal and the snapshots of a server by those of the next protocol. A crash leaves either all old files or
 * all new ones. All calls block, and the files must be closed.
 *
 * <ol>
 *   <li>The new files are written with the prefix {@code next-ZXID-}.
 *   <li>The file {@code protocol.decided} appears with the switch in it. This is the step that changes the protocol.
 *   <li>The old files get the prefix {@code old-ZXID-}, and {@code protocol.decided} becomes {@code protocol}.
 *   <li>The new files lose their prefix.
 * </ol>
 *
 * @param journal the disk of the journal
 * @param snapshots the disk of the snapshots; may be the same
 */
public record ProtocolFiles(Disk journal, Disk snapshots) {
    private static final String CURRENT = "protocol";
    private static final String DECIDED = CURRENT + ".decided";
    private static final String DRAFT = CURRENT + ".draft";
    private static final String NEXT = "next-";
    private static final String OLD = "old-";
    private static final int MAX_BYTES = 1 << 20;

    /**
     * Completes an interrupted switch, or removes its files if it was not decided.
     *
     * @return the last switch of this server; null if it has never switched
     * @throws UnusableStateException if its file is damaged
     */
    public @Nullable ProtocolSwitch recover() {
        // A killed process may have left names that are visible and not durable. A journal syncs its own when it opens.
        boolean isInterrupted = isSwitching(journal.list()) || isSwitching(snapshots.list());
        (isInterrupted ? journal : snapshots).fsyncDirectory();
        if (journal.exists(DECIDED)) {
            String old = prefix(OLD, read(DECIDED));
            forEachFile((disk, name) -> {
                if (!name.startsWith(CURRENT) && !name.startsWith(NEXT) && !name.startsWith(OLD)) {
                    disk.rename(name, old + name);
                }
            });
            journal.rename(DECIDED, CURRENT);
            journal.fsyncDirectory();
        }
        ProtocolSwitch last = journal.exists(CURRENT) ? read(CURRENT) : null;
        if (isInterrupted) {
            takeNextFiles(last);
        }
        return last;
    }

    /** Gives the files of the last switch their names, and deletes those of any other. */
    private void takeNextFiles(@Nullable ProtocolSwitch last) {
        forEachFile((disk, name) -> {
            if (last != null && name.startsWith(prefix(NEXT, last))) {
                disk.rename(name, name.substring(prefix(NEXT, last).length()));
            } else if (name.startsWith(NEXT)) {
                disk.delete(name);
            }
        });
    }

    /**
     * Replaces the files.
     *
     * @param writer writes the new files durably to the empty disks for the journal and for the snapshots
     */
    public void replace(ProtocolSwitch change, BiConsumer<Disk, Disk> writer) {
        ProtocolSwitch last = recover();
        if (last != null && last.zxid() >= change.zxid()) {
            throw SwitchRule.ONE_DURABLE_STEP.broken(
                    "this server has switched at " + Zxid.text(last.zxid()) + " already");
        }
        writer.accept(
                new PrefixedDisk(journal, prefix(NEXT, change)), new PrefixedDisk(snapshots, prefix(NEXT, change)));
        try (DiskFile file = journal.open(DRAFT)) {
            file.truncate(0);
            file.write(0, ByteBuffer.wrap(change.encoded().toArray()));
            file.fsync();
        }
        journal.fsyncDirectory();
        journal.rename(DRAFT, DECIDED);
        recover();
    }

    /** Returns true if these files of a journal's disk belong to a switch that {@link #recover} has to complete or to remove. */
    public static boolean isSwitching(List<String> names) {
        return names.stream().anyMatch(name -> name.equals(DECIDED) || name.startsWith(NEXT));
    }

    /** Returns true if a switch has written these files of a journal's disk. */
    public static boolean hasSwitched(List<String> names) {
        return names.contains(CURRENT);
    }

    /** Deletes the files of the protocol before a switch. No server reads them. */
    public void deleteOld(ProtocolSwitch change) {
        forEachFile((disk, name) -> {
            if (name.startsWith(prefix(OLD, change))) {
                disk.delete(name);
            }
        });
    }

    private static String prefix(String kind, ProtocolSwitch change) {
        return kind + Long.toHexString(change.zxid()) + "-";
    }

    private void forEachFile(BiConsumer<Disk, String> action) {
        for (Disk disk : List.of(snapshots, journal)) {
            disk.list().forEach(name -> action.accept(disk, name));
            disk.fsyncDirectory();
        }
    }

    private ProtocolSwitch read(String name) {
        try (DiskFile file = journal.open(name)) {
            ByteBuffer content = ByteBuffer.allocate((int) Math.min(MAX_BYTES, file.size()));
            file.read(0, content);
            return ProtocolSwitch.decode(Bytes.wrap(content.array()));
        } catch (MalformedBytesException e) {
            throw new UnusableStateException(
                    "the file \"" + name + "\" next to the journal is damaged (" + e.getMessage()
                            + "). Move the data directory away: a server with an empty one copies the data from the others");
        }
    }
}
