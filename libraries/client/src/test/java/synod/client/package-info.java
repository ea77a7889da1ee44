@NullMarked
package synod.client;

import org.jspecify.annotations.NullMarked;
