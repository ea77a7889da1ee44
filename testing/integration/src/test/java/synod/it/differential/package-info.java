/**
 * Compares Apache ZooKeeper and Synod. A {@link Scene} runs on a cluster of each. All replies, errors, Stats and events must be
 * equal and in the same order. The test reports each difference with the name of its step. Times are not compared. Zxids are
 * counted from the start of the scene, and sessions have numbers.
 *
 * <p>A scene is a list of named steps of several sessions on different servers. Classes named {@code ...Scenes} contain the
 * scenes for one subject, and {@link Script} creates scenes from a seed. {@link AllowedDifferences} lists all differences that
 * are allowed. Each of them must occur.
 */
@NullMarked
package synod.it.differential;

import org.jspecify.annotations.NullMarked;
