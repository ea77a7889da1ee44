/**
 * Code that Synod's clients, commands and servers share for logins with SASL. This package and those below it are not part of the
 * client's API, and can change in any release.
 *
 * <p>Rules: messages never contain a secret.
 *
 * <p>Durable: nothing.
 */
@NullMarked
package synod.client.internal;

import org.jspecify.annotations.NullMarked;
