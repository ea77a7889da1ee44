/**
 * Key stores and trust stores for TLS, for clients and servers. A file can be in the formats PEM, PKCS #12 or JKS.
 *
 * <p>Rules: messages never contain a password. An error names the setting, the file, and the change that solves the
 * problem.
 *
 * <p>Durable: nothing. Deliberately absent: the TLS protocol, which the JDK implements.
 */
@NullMarked
package synod.client.tls;

import org.jspecify.annotations.NullMarked;
