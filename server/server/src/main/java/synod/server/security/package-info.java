/**
 * TLS and SASL for the client port and for the connections between servers. The settings are those of ZooKeeper.
 *
 * <p>Passwords are never logged. If a store cannot be used at the start, the server does not start, and the message names
 * the key, the file and the next step. If a changed store cannot be used, the server keeps the previous one. Handshakes and
 * logins run outside the event loop, because signatures, revocation lists and Kerberos can block.
 *
 * <p>The JDK provides TLS and the SASL mechanisms. The ACLs of the tree decide about the rights of a client.
 */
@NullMarked
package synod.server.security;

import org.jspecify.annotations.NullMarked;
