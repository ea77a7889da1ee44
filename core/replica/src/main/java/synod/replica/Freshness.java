package synod.replica;

/**
 * The age of the applied state of a server, for readers without a session, whom no lease protects. An old state can lack the
 * revocation of a token, or the ACL that has closed a znode.
 */
public enum Freshness {
    /** The state is within the staleness bound of client reads. */
    CURRENT,
    /** The state is not known to be recent, and a better one is expected soon. It may be any earlier state of the ensemble. */
    CATCHING_UP,
    /** The state is older than the bound, and no leader brings it up to date. It may be the best one that is left. */
    STALE
}
