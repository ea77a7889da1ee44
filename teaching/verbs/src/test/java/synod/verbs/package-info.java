/** Tests of the whole command line. Only this module has all its commands. */
@NullMarked
package synod.verbs;

import org.jspecify.annotations.NullMarked;
