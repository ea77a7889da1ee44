package synod.snapshot;

import java.util.List;
import synod.journal.Disk;

/**
 * Empty file among the snapshots. It says that the journal of this server has led to a wrong state, so that no restart serves that state
 * again. Its name has the slot, so it needs no space on a full disk.
 */
public final class WrongStateMark {
    private static final String PREFIX = "wrong-state-";

    private WrongStateMark() {}

    /** Returns the slot at which the state was wrong; 0 if none of these files is a mark. */
    public static long slotIn(List<String> names) {
        return names.stream()
                .filter(WrongStateMark::isMark)
                .mapToLong(name -> Long.parseLong(name.substring(PREFIX.length())))
                .max()
                .orElse(0);
    }

    public static boolean isMark(String name) {
        return name.startsWith(PREFIX) && name.matches(PREFIX + "[0-9]{1,18}");
    }

    /** Replaces the mark durably. The slot 0 removes it. */
    static void set(Disk disk, long slot) {
        if (slot > 0) {
            disk.open(PREFIX + slot).close();
            disk.fsyncDirectory();
        }
        disk.list().stream()
                .filter(name -> isMark(name) && !name.equals(PREFIX + slot))
                .forEach(disk::delete);
        disk.fsyncDirectory();
    }
}
