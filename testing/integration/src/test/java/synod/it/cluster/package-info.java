/**
 * Starts, pauses, kills and stops servers, each in its own process, on loopback ports and in a folder below {@code target}.
 * The same code runs Apache ZooKeeper, so that each test can first run on the reference.
 *
 * <p>Tests wait for conditions, such as the state in the reply to {@code srvr}, and never for a fixed time. If a wait takes
 * too long, the test fails and prints the logs of the servers.
 */
@NullMarked
package synod.it.cluster;

import org.jspecify.annotations.NullMarked;
