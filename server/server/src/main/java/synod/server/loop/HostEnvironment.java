package synod.server.loop;

import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import synod.journal.Disk;

/**
 * Disks and wall clock of the machine. Tests of whole servers replace them to inject faults.
 *
 * @param disks receives each opened folder and returns the disk to use instead; called from any thread
 * @param wallMillis returns milliseconds since 1970; only for times that clients see
 */
public record HostEnvironment(UnaryOperator<Disk> disks, LongSupplier wallMillis) {
    /** Returns the real disks and the real clock. */
    public static HostEnvironment real() {
        return new HostEnvironment(disk -> disk, System::currentTimeMillis);
    }
}
