/** Writes the static site during the build: the manual with its search, the scenario pages and the playground. */
@NullMarked
package synod.playground.site;

import org.jspecify.annotations.NullMarked;
