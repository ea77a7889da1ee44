/** Commands for backups and for the files of stopped servers. */
@NullMarked
package synod.cli.backup;

import org.jspecify.annotations.NullMarked;
