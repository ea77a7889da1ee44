/** Commands that show or change sessions. Those for one session also work inside {@code synod shell}. */
@NullMarked
package synod.cli.sessions;

import org.jspecify.annotations.NullMarked;
