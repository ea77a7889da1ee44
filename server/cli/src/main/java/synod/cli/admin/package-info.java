/** The client of the HTTP port, and the commands for its logins. */
@NullMarked
package synod.cli.admin;

import org.jspecify.annotations.NullMarked;
