package synod.server.http;

import synod.server.security.Tls;

/**
 * TLS of an HTTP port.
 *
 * @param acceptsPlain true if the port also accepts connections without TLS
 */
public record AdminTls(Tls tls, boolean acceptsPlain) {}
