/** Writes the static site during the build: protocol pages, scenario pages and the playground. */
@NullMarked
package synod.playground.site;

import org.jspecify.annotations.NullMarked;
