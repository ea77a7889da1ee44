/**
 * The decisions of the client of the lock service: its session and lease, the search for the master, retries, requests for locks,
 * and the cache. {@link synod.locking.SessionClient} connects them. The classes are not part of the API of any library.
 *
 * <p>They are procedures over three ports, and have no thread, clock or socket. Each operation of a port returns a
 * {@link synod.locking.Pending}. In {@code synod.client.lock} the ports block on gRPC and return finished results, so a procedure
 * runs to its end on the thread of its caller. The simulator finishes the results later, and so runs many procedures on one thread.
 *
 * <p>Several threads may run procedures of one client. No monitor is held while a port waits.
 */
@NullMarked
package synod.locking;

import org.jspecify.annotations.NullMarked;
