/** Tests of the journal with a disk in memory, whose files a test can damage. */
@NullMarked
package synod.journal;

import org.jspecify.annotations.NullMarked;
