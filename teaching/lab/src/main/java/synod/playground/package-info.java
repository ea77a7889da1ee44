/** The playground: its exercises, and the requests that its page sends to a live run of the lab. It has no durable data. */
@NullMarked
package synod.playground;

import org.jspecify.annotations.NullMarked;
