@NullMarked
package synod.service.flow;

import org.jspecify.annotations.NullMarked;
