@NullMarked
package synod.resilience;

import org.jspecify.annotations.NullMarked;
