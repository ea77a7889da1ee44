/** Keeps the members of an ensemble equal to the replicas of its StatefulSet in Kubernetes. */
@NullMarked
package synod.feature.kubernetes;

import org.jspecify.annotations.NullMarked;
