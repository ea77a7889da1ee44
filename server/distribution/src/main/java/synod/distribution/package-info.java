/**
 * The program that builds a release from the jars of {@code cli} and {@code verbs}: a tarball, a Debian package, a container image,
 * lists of their components, and checksums.
 *
 * <p>Equal inputs give equal bytes. So every file has the time of the release, entries are sorted, and no file has a name, an
 * owner or a mode of the build machine. {@code docs/install/packages.md} describes the result.
 *
 * <p>Maven's plugins for these files each have their own rules for times, owners and links, so one tar writer makes all of them. Two
 * dumps of Java's classes differ, so only the image has such archives, in its last layer. The image names no user, because
 * zookeeper-operator expects root, and the other entry points give up its rights.
 */
@NullMarked
package synod.distribution;

import org.jspecify.annotations.NullMarked;
