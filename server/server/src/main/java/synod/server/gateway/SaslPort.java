package synod.server.gateway;

import synod.server.process.Background;
import synod.server.security.SaslLogins;

/**
 * Settings for SASL logins.
 *
 * @param logins the accepted logins
 * @param background the thread that checks them, because they can need files; it has no other work
 */
public record SaslPort(SaslLogins logins, Background background) {}
