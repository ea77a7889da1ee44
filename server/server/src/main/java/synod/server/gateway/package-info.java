/**
 * Port for ZooKeeper clients. The gateway accepts connections, splits the received bytes into frames, answers
 * four-letter commands and sends replies. It does not read the content of requests; the replica does.
 *
 * <p>The gateway enforces the limits that protect the other clients: the number of connections, the length of a frame,
 * the time without a session, the number of unsent bytes and the size of the requests in process. It closes a
 * connection that exceeds a limit, or stops reading it.
 *
 * <p>It stores nothing on disk and knows no sessions, paths or watches.
 */
@NullMarked
package synod.server.gateway;

import org.jspecify.annotations.NullMarked;
