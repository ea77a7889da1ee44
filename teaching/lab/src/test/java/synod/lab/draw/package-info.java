/** Tests of the positions of lines and labels in the picture, and of its legend. */
@NullMarked
package synod.lab.draw;

import org.jspecify.annotations.NullMarked;
