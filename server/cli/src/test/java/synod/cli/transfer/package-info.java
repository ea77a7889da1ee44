@NullMarked
package synod.cli.transfer;

import org.jspecify.annotations.NullMarked;
