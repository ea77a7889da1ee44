/** Commands that use the HTTP port of a server. */
@NullMarked
package synod.cli.admin;

import org.jspecify.annotations.NullMarked;
