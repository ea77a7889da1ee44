/** The decisions of the client of the lock service. The classes are not part of the API of any library. */
@NullMarked
package synod.locking;

import org.jspecify.annotations.NullMarked;
