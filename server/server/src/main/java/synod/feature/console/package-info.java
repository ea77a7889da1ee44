/**
 * The HTTP routes below {@code /api/v1}, for the console and for other programs: znodes, their history, the busiest clients,
 * sessions, locks and events. {@code docs/reference/http-api.md} describes their JSON.
 *
 * <p>Nothing here is durable. The routes run on the event loop, and divide long work into slices. A route shows a path only if
 * the caller may read that znode and all znodes between it and the path in the request.
 */
@NullMarked
package synod.feature.console;

import org.jspecify.annotations.NullMarked;
