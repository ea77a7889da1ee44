@NullMarked
package synod.replica.transfer;

import org.jspecify.annotations.NullMarked;
