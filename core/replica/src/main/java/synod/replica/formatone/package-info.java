/**
 * Converts the snapshots and journals of format 1, which commit 2c236114 wrote.
 *
 * <p>The servers of an ensemble stop with different journals, and each one converts its own. So the conversion decides nothing:
 * each promise and each accepted value keeps its slot and its ballot, and the next leader completes the log as after any crash.
 * The new bytes of a value depend only on its old bytes, so equal values stay equal.
 *
 * <p>Format 1 had no feature level. Its state and its commands have {@link synod.kernel.FeatureLevel#NONE} until the first leader
 * raises the level.
 *
 * <p>The new files are written next to the old ones, and one line in the file {@code format} switches to them. A server cannot tell
 * which of its last values are chosen, so it must neither apply nor drop them.
 */
@NullMarked
package synod.replica.formatone;

import org.jspecify.annotations.NullMarked;
