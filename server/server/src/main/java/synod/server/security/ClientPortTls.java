package synod.server.security;

import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;

/**
 * TLS settings for clients.
 *
 * @param settings the stores and the rules to check certificates
 * @param address the address for TLS only; null for none
 * @param isUnified true if the other port accepts connections with and without TLS
 * @param superUser the subject of the certificate that has all rights; null for none
 */
public record ClientPortTls(
        TlsSettings settings,
        @Nullable HostPort address,
        boolean isUnified,
        @Nullable String superUser) {}
