package synod.service.zookeeper.clients;

import java.util.List;
import synod.kernel.Bytes;
import synod.replica.log.ClientPort;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientLimits;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.SaslMode;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.access.ConnectionIdentities;
import synod.service.zookeeper.access.Schemes;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.DigestScheme;

/** Authenticates the clients of this server. */
final class Authentication {
    /** The identity that may do everything. */
    static final Identity SUPER = new Identity(Schemes.SUPER, Bytes.EMPTY);

    private static final Bytes ANYBODY = Identity.of(Identity.ANY_SASL, "").scheme();

    /** The memory of the identities of one connection. Each of its writes takes them into the log. */
    private static final int MAX_CONNECTION_BYTES = 64 << 10;

    /** The memory of identities that is part of the cost of every connection. */
    private static final int USUAL_BYTES = 1 << 10;

    private static final int IDENTITY_BYTES = 96;

    private final ClientRules rules;
    private final long limitBytes;
    private final ClientPort port;

    /** The memory of all identities beyond the usual amount of each connection. */
    private long unusualBytes;

    private final ConnectionIdentities.ByAddress claims;

    Authentication(ClientRules rules, ClientLimits limits, ClientPort port) {
        this.limitBytes = limits.identityBytes();
        this.port = port;
        this.rules = rules;
        this.claims = new ConnectionIdentities.ByAddress(rules.skipAcl() ? List.of(SUPER) : List.of());
    }

    /** Returns the state of a new connection, with the identities that its client has proved. */
    ClientState begin(long connection, Bytes address, List<Identity> proved) {
        ClientState begun = new ClientState(connection, claims.of(address));
        for (Identity identity : proved) {
            begun.addIdentity(identity);
        }
        unusualBytes += unusualBytes(begun);
        return begun;
    }

    void onGone(ClientState connection) {
        unusualBytes -= unusualBytes(connection);
    }

    private static long unusualBytes(ClientState connection) {
        return Math.max(0, bytes(connection) - USUAL_BYTES);
    }

    private static long bytes(ClientState connection) {
        return 2L * connection.encodedIdentities().length()
                + (long) IDENTITY_BYTES * connection.identities().size();
    }

    /** Adds an identity to a connection. Returns false if there is no room for it. */
    private boolean add(ClientState connection, Identity identity) {
        if (connection.identities().contains(identity)) {
            return true;
        }
        long before = unusualBytes(connection);
        long bytes = bytes(connection)
                + IDENTITY_BYTES
                + 2L * (identity.scheme().length() + identity.id().length());
        boolean isFull = bytes > USUAL_BYTES && unusualBytes - before + bytes - USUAL_BYTES > limitBytes;
        if (isFull || bytes > MAX_CONNECTION_BYTES || !connection.addIdentity(identity)) {
            long reached = isFull && bytes <= MAX_CONNECTION_BYTES ? limitBytes : MAX_CONNECTION_BYTES;
            port.note(new ClientNote.LimitReached(ClientLimit.IDENTITIES, connection.address(), reached));
            return false;
        }
        unusualBytes += unusualBytes(connection) - before;
        return true;
    }

    /** The result of an authentication request. */
    enum Verdict {
        /** The client may continue. */
        ACCEPTED,
        /** The credentials are wrong. */
        REFUSED,
        /** The client looks for another ensemble. */
        ELSEWHERE
    }

    /** Checks the credentials of a client. */
    Verdict hear(ClientState connection, ClientRequest.Auth auth) {
        Bytes credentials = auth.credentials() == null ? Bytes.EMPTY : auth.credentials();
        if (auth.credentials() == null && auth.scheme().equals(Schemes.DIGEST)) {
            // In the scheme digest, empty credentials are a valid identity, so null must be refused. The other schemes
            // accept null.
            return Verdict.REFUSED;
        }
        List<Bytes> names = rules.ensembleNames();
        if (auth.scheme().equals(Schemes.ENSEMBLE) && names != null) {
            boolean isMeant = credentials.length() == 0 || names.isEmpty() || names.contains(credentials);
            return isMeant ? Verdict.ACCEPTED : Verdict.ELSEWHERE;
        }
        return accepts(connection, auth.scheme(), credentials) ? Verdict.ACCEPTED : Verdict.REFUSED;
    }

    private boolean accepts(ClientState connection, Bytes scheme, Bytes credentials) {
        if (scheme.equals(Schemes.DIGEST)) {
            return rules.hasDigest() && acceptsDigest(connection, credentials);
        }
        if (scheme.equals(Schemes.X509)) {
            // The identities of a certificate come from the TLS handshake, so there is nothing new to read.
            return connection.hasIdentityOf(Schemes.X509);
        }
        // Identities of the scheme sasl come only from logins, which use other requests.
        return scheme.equals(Schemes.IP);
    }

    private boolean acceptsDigest(ClientState connection, Bytes credentials) {
        Identity identity = DigestScheme.identity(credentials, rules.digestAlgorithm());
        Bytes superDigest = rules.superDigest();
        boolean isSuper = superDigest != null && superDigest.equals(identity.id());
        return add(connection, identity) && (!isSuper || add(connection, SUPER));
    }

    /** Adds the identities from a step of a login. Returns OK if the client may continue. */
    ErrorCode judge(ClientState connection, SaslStep step) {
        boolean isGood = step.outcome() != SaslStep.Outcome.FAILED;
        for (Identity identity : step.proved()) {
            isGood &= add(connection, identity);
        }
        boolean isRequired = rules.requiredSchemes().contains(Schemes.SASL);
        if (isGood || (rules.sasl() == SaslMode.TOLERANT && !isRequired)) {
            return ErrorCode.OK;
        }
        return isRequired ? ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH : ErrorCode.AUTH_FAILED;
    }

    /** Returns true if the client has authenticated as this server requires. */
    boolean isProvedEnough(ClientState connection) {
        List<Bytes> required = rules.requiredSchemes();
        for (int i = 0; i < required.size(); i++) {
            if (connection.hasIdentityOf(required.get(i))) {
                return true;
            }
        }
        return required.isEmpty();
    }

    /**
     * Returns the identities for the answer to a client that asks for its own, without those that every client here
     * has.
     */
    List<Identity> shown(ClientState connection) {
        List<Identity> all = connection.identities();
        if (!rules.skipAcl() && rules.sasl() == SaslMode.NONE) {
            return all;
        }
        return all.stream()
                .filter(each -> !(rules.skipAcl() && each.equals(SUPER))
                        && !each.scheme().equals(ANYBODY))
                .toList();
    }
}
