/**
 * Command {@code bin/synod tx demo}: participants with real disks run as separate processes and use real sockets. The demo
 * transfers money between them while one of them crashes.
 *
 * <pre>
 *            Demo (application, failure detector; starts and restarts the processes)
 *              |  control connections: lines of text in frames
 *     +--------+--------+---------------+-------------...
 *  process 1  process 2  process 3   process 4           5, 6: acceptors of Paxos Commit
 *  store      store      store       coordinator
 *     +---- messages of the protocol in frames, between any two ----+
 * </pre>
 *
 * <p>Each process has one thread. It reads all messages that have arrived, passes them to its {@link
 * synod.transactions.Participant}, runs one fsync for all of them, and sends the answers. If a connection is closed or too
 * slow, messages are lost; the protocols tolerate this.
 *
 * <p><b>Durable data.</b> Each process has a folder with its journal and its pages, which it uses again after a restart.
 *
 * <p><b>Not included:</b> security. All sockets are bound to the loopback interface.
 */
@NullMarked
package synod.verbs.demo;

import org.jspecify.annotations.NullMarked;
