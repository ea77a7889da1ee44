/** Tests of the transaction manager with real databases, a real broker and real Synod servers. */
@NullMarked
package synod.it.jta;

import org.jspecify.annotations.NullMarked;
