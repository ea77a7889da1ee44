/**
 * The receivers of a node's notes: the operator's log, the counters for metrics, and the history of sessions. The event loop
 * calls them. They store nothing on disk.
 */
@NullMarked
package synod.server.loop.notes;

import org.jspecify.annotations.NullMarked;
