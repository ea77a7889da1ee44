/** Tests of a release, in namespaces of Linux that stand in for machines and containers. They need root. */
@NullMarked
package synod.distribution;

import org.jspecify.annotations.NullMarked;
