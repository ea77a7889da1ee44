/**
 * Tests attacks on a server: attempts to circumvent ACLs, and attempts to make the server unavailable to other clients. {@code
 * synod.it.TlsIT} tests invalid and weak certificates.
 */
@NullMarked
package synod.it.security;

import org.jspecify.annotations.NullMarked;
