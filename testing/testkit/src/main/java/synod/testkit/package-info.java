/**
 * Tools for the tests of all modules: servers in their own processes, their files, free ports, relays, and raw clients.
 * They know a server only by the name of its main class, so the tests of {@code server} can use them too.
 *
 * <p>{@link synod.testkit.Cluster} starts, pauses, kills and stops servers, on loopback ports and in a folder below {@code target}.
 * The same code runs Apache ZooKeeper, so that each test can first run on the reference.
 *
 * <p>The benchmarks run without the libraries of tests. So the classes that they use must need only the JDK: the relays,
 * {@link synod.testkit.Ports}, {@link synod.testkit.ZooCfg}, {@link synod.testkit.FourLetters} and {@link synod.testkit.FileTrees}.
 *
 * <p>Tests wait for conditions, such as the state in the reply to {@code srvr}, and never for a fixed time. If a wait takes
 * too long, the test fails and prints the logs of the servers.
 */
@NullMarked
package synod.testkit;

import org.jspecify.annotations.NullMarked;
