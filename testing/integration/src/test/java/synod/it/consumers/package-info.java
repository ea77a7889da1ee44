/** Tests of the libraries inside applications that run as processes of their own. */
@NullMarked
package synod.it.consumers;

import org.jspecify.annotations.NullMarked;
