/** Tests of the rules of the commit protocols. */
@NullMarked
package synod.commit;

import org.jspecify.annotations.NullMarked;
