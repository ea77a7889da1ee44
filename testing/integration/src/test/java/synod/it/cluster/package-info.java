/** Clients, logins and certificates for the servers that {@link synod.testkit.Cluster} starts. */
@NullMarked
package synod.it.cluster;

import org.jspecify.annotations.NullMarked;
