/**
 * Backups of a running ensemble: the download of a snapshot, the schedule, and the folder of their files.
 */
@NullMarked
package synod.feature.backup;

import org.jspecify.annotations.NullMarked;
