/** Commands for backups and for the files of stopped servers. */
@NullMarked
package synod.cli.transfer;

import org.jspecify.annotations.NullMarked;
