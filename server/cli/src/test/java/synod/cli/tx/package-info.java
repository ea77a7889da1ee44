@NullMarked
package synod.cli.tx;

import org.jspecify.annotations.NullMarked;
