/** Commands for flow control: the limits in use, and the steps of an overloaded server. */
@NullMarked
package synod.cli.flow;

import org.jspecify.annotations.NullMarked;
