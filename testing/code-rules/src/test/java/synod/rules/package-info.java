/** Tests that read the source text of all modules. */
@NullMarked
package synod.rules;

import org.jspecify.annotations.NullMarked;
