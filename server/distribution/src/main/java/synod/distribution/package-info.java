/**
 * The program that builds a release from the jars of {@code server/cli/target/lib}: a tarball, a Debian package, a container image,
 * lists of their components, and checksums.
 *
 * <p>Equal inputs give equal bytes. So every file has the time of the release, entries are sorted, and no file has a name, an
 * owner or a mode of the build machine. {@code docs/install/packages.md} describes the result.
 */
@NullMarked
package synod.distribution;

import org.jspecify.annotations.NullMarked;
