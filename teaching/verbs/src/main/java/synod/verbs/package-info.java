/** The commands of {@code bin/synod} that a server does not need. The command line finds them at run time. */
@NullMarked
package synod.verbs;

import org.jspecify.annotations.NullMarked;
