/**
 * Counters, durations and samples of client connections and their requests. The gateway writes them on the event loop, and
 * commands and metrics report them. They store nothing on disk.
 */
@NullMarked
package synod.server.gateway.stats;

import org.jspecify.annotations.NullMarked;
