/** Plants secrets in an ensemble, and searches for them in everything that the servers and the commands give out. */
@NullMarked
package synod.it.security.secrets;

import org.jspecify.annotations.NullMarked;
