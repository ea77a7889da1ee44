/**
 * A small client of ZooKeeper's protocol: one session over one connection at a time, pipelined requests, and watches that
 * survive a reconnect.
 *
 * <p>Start with {@link synod.client.Client} and {@link synod.client.Call}. The client has no recipes: use Curator for caches and
 * discovery, and {@code lock-client} for locks and elections. It uses blocking sockets, writes no log, and loads few classes.
 *
 * <p>Rules: replies arrive in the order of the requests. If a connection breaks, open requests fail with {@link
 * synod.client.NotConnectedException}; the result of an open write is then unknown. The client sends the highest zxid that
 * it has seen to the next server, so that its view never goes back. The threads that read, write and ping run no callbacks.
 *
 * <p>Durable: nothing. Deliberately absent: local sessions and read-only servers. Apache's client would start more slowly, and does not
 * report which address has failed and why.
 */
@NullMarked
package synod.client;

import org.jspecify.annotations.NullMarked;
