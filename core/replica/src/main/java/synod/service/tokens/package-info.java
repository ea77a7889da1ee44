/**
 * The service that replicates the tokens of the admin port and their revocations. It has no port: the admin endpoints of a server submit its
 * commands, and read its state. It never sees a secret. {@code docs/internals/decisions/0084-the-log-holds-token-hashes.md} has the reasons.
 *
 * <p>Durable data: all entries, in snapshots. The service needs the sixth feature level.
 */
@NullMarked
package synod.service.tokens;

import org.jspecify.annotations.NullMarked;
