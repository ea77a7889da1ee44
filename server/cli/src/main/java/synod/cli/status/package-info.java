/** Commands that show the health and the load of servers: {@code status}, {@code top} and {@code doctor}. */
@NullMarked
package synod.cli.status;

import org.jspecify.annotations.NullMarked;
