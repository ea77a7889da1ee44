/** Commands that change the members of an ensemble, and that finish an upgrade of its servers. */
@NullMarked
package synod.cli.members;

import org.jspecify.annotations.NullMarked;
