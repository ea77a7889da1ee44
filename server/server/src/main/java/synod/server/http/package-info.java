/**
 * HTTP server for commands of operators. The answers are JSON, with the names and fields of ZooKeeper's admin server.
 *
 * <p>The number of connections, their time and the length of requests are limited. If the port is not available, the
 * server logs a warning and continues without commands. A long answer is read and sent in parts, so it is never
 * completely in memory.
 *
 * <p>This package does not know the content of the answers. Features provide it in a {@link synod.server.http.Route}, whose role
 * decides which callers reach its handler.
 */
@NullMarked
package synod.server.http;

import org.jspecify.annotations.NullMarked;
