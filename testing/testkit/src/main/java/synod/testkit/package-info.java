/**
 * Tools for the tests of all modules: servers in their own processes, free ports, and clients for HTTP and four-letter commands.
 * They know a server only by the name of its main class, so the tests of {@code server} can use them too.
 *
 * <p>{@link synod.testkit.Cluster} starts, pauses, kills and stops servers, on loopback ports and in a folder below {@code target}.
 * The same code runs Apache ZooKeeper, so that each test can first run on the reference.
 *
 * <p>Tests wait for conditions, such as the state in the reply to {@code srvr}, and never for a fixed time. If a wait takes
 * too long, the test fails and prints the logs of the servers.
 */
@NullMarked
package synod.testkit;

import org.jspecify.annotations.NullMarked;
