/** Tests of the Java client without a server. */
@NullMarked
package synod.client.lock;

import org.jspecify.annotations.NullMarked;
