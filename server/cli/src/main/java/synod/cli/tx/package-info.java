/** Command {@code bin/synod tx}, which shows and resolves the outcomes of transactions. */
@NullMarked
package synod.cli.tx;

import org.jspecify.annotations.NullMarked;
