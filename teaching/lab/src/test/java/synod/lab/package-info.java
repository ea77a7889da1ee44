/** Tests of the included scenarios, of the scenario format and of all output formats. */
@NullMarked
package synod.lab;

import org.jspecify.annotations.NullMarked;
