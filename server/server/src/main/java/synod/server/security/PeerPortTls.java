package synod.server.security;

import org.jspecify.annotations.Nullable;

/**
 * TLS settings for the connections between servers.
 *
 * @param settings the stores and the rules to check certificates
 * @param isDialled true if this server uses TLS when it dials another server
 * @param acceptsPlain true if this server also accepts connections without TLS
 * @param hostCheck the check of the certificates of connecting servers; null for none
 */
public record PeerPortTls(
        TlsSettings settings, boolean isDialled, boolean acceptsPlain, PeerCertificates.@Nullable Rule hostCheck) {}
