/** The verbs that show the history of a subtree, save it as text, and bring it back. */
@NullMarked
package synod.cli.restore;

import org.jspecify.annotations.NullMarked;
