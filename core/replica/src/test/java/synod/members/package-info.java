@NullMarked
package synod.members;

import org.jspecify.annotations.NullMarked;
