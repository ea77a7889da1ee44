@NullMarked
package synod.feature.audit;

import org.jspecify.annotations.NullMarked;
