@NullMarked
package synod.feature.kubernetes;

import org.jspecify.annotations.NullMarked;
