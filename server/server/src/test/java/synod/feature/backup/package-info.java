@NullMarked
package synod.feature.backup;

import org.jspecify.annotations.NullMarked;
