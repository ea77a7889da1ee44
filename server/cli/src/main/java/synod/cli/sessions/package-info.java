/** Commands that show or change a session. Each works on its own and inside {@code synod shell}. */
@NullMarked
package synod.cli.sessions;

import org.jspecify.annotations.NullMarked;
