/** Compares the JSON, the arguments and the limits in {@code docs/reference} with a running server and with the code. */
@NullMarked
package synod.cli.reference;

import org.jspecify.annotations.NullMarked;
