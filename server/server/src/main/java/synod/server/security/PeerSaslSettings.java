package synod.server.security;

import org.jspecify.annotations.Nullable;

/**
 * Settings for SASL logins between servers.
 *
 * @param file the JAAS configuration; null if none is named
 * @param serverSection the section with which this server accepts logins
 * @param learnerSection the section with which this server logs in
 * @param logsIn true if this server logs in on the connections that it opens
 * @param isRequired true if a server that connects must log in
 * @param service the Kerberos principal of the other servers; {@code _HOST} stands for the host of a server line
 * @param canonicalizesHosts true if principals contain the name that the DNS gives for the address of a host
 */
public record PeerSaslSettings(
        @Nullable String file,
        String serverSection,
        String learnerSection,
        boolean logsIn,
        boolean isRequired,
        String service,
        boolean canonicalizesHosts) {}
