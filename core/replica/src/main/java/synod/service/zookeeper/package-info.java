/**
 * The ZooKeeper service. This package has its settings, its notes, and the types that its parts share with the server.
 *
 * <p>The state is in {@code tree} and {@code session}, and {@code commands} changes it by the log. {@code clients} has the connections of
 * one server, and the service that connects both. {@code access} checks permissions, and {@code watch} finds the receivers of events.
 */
@NullMarked
package synod.service.zookeeper;

import org.jspecify.annotations.NullMarked;
