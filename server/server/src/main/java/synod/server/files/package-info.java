/** Replaces small files so that a crash leaves the old or the new content, and the server can still read them. */
@NullMarked
package synod.server.files;

import org.jspecify.annotations.NullMarked;
