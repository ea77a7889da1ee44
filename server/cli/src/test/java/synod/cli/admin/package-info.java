@NullMarked
package synod.cli.admin;

import org.jspecify.annotations.NullMarked;
