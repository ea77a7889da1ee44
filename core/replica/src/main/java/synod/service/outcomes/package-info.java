/**
 * The outcome registry as a service of the log. Its clients use the client port and their sessions of the ZooKeeper service.
 * Every request goes through the log (rule R8). The access list of the znode of a realm protects the realm.
 */
@NullMarked
package synod.service.outcomes;

import org.jspecify.annotations.NullMarked;
