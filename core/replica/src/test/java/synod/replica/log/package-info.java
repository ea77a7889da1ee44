@NullMarked
package synod.replica.log;

import org.jspecify.annotations.NullMarked;
