/** Tests of the commands over HTTP. */
@NullMarked
package synod.server.http;

import org.jspecify.annotations.NullMarked;
