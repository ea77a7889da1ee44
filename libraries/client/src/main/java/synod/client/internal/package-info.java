/**
 * Code that Synod's clients, commands and servers share: logins with SASL, and four-letter commands. It is not part of the client's API, and
 * can change in any release.
 *
 * <p>Rules: messages never contain a secret.
 *
 * <p>Durable: nothing.
 */
@NullMarked
package synod.client.internal;

import org.jspecify.annotations.NullMarked;
