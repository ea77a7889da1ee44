/**
 * Simulated disk. {@link synod.sim.disk.SimDisk} implements the journal's port {@link synod.journal.Disk} in memory, with a
 * page cache and durable storage. The caller passes in the source of all random decisions.
 *
 * <p><b>Crashes.</b> A write is visible at once and durable after an fsync. At a power loss, each sector of 512 bytes without
 * an fsync is lost, kept or set to an earlier version, independently of the others. The same applies to files that were
 * created, renamed or deleted after the last fsync of the folder (Pillai et al., <i>All File Systems Are Not Created
 * Equal</i>, 2014; Mohan et al., <i>Finding Crash-Consistency Bugs with Bounded Black-Box Crash Testing</i>, 2018).
 *
 * <p><b>Other faults.</b> Flipped bits, zeroed sectors, misdirected and lost writes, unreadable sectors, and a full disk. After
 * a failed fsync the page cache marks data as clean that is not durable (Rebello et al., <i>Can Applications Recover from
 * fsync Failures?</i>, 2020).
 *
 * <p><b>Time</b> is not simulated here. The caller decides how long a call takes, and reads the number of calls and bytes from
 * {@link synod.sim.disk.DiskUsage}.
 */
@NullMarked
package synod.sim.disk;

import org.jspecify.annotations.NullMarked;
