/**
 * The common parts of the routes below {@code /api/v1}: callers, refusals, long reads and the relay to other members.
 * {@code docs/reference/http-api.md} describes their JSON.
 *
 * <p>Nothing here is durable. The routes run on the event loop, and divide long work into slices. A route shows a path only if
 * the caller may read that znode and all znodes between it and the path in the request.
 */
@NullMarked
package synod.server.api;

import org.jspecify.annotations.NullMarked;
