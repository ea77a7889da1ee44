package synod.service.zookeeper;

/** The handling of SASL logins. */
public enum SaslMode {
    /** There is no login. A client that tries continues without an identity. */
    NONE,
    /** A client whose login fails is disconnected. */
    OFFERED,
    /** A client whose login fails continues without an identity, unless a login is required. */
    TOLERANT
}
