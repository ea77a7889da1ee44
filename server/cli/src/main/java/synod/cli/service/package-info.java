/** The service of the Debian package, and the options of Java in its files. */
@NullMarked
package synod.cli.service;

import org.jspecify.annotations.NullMarked;
