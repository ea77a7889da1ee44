/** Builds the released commits from git, and opens their data with the present code. */
@NullMarked
package synod.it.releases;

import org.jspecify.annotations.NullMarked;
