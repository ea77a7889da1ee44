package synod.server;

import synod.server.security.TlsSettings;

/**
 * TLS settings of the HTTP port.
 *
 * @param acceptsPlain true if the port also accepts connections without TLS
 */
record AdminPortTls(TlsSettings settings, boolean acceptsPlain) {}
