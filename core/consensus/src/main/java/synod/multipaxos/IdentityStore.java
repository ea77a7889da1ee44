package synod.multipaxos;

import synod.kernel.Effects;

/** Identity of this replica, in memory and on disk. */
final class IdentityStore {
    private ReplicaIdentity identity;

    /** The newest identity in the journal. */
    private ReplicaIdentity written;

    /**
     * @param identity the identity to use
     * @param written the newest identity in the journal. After a loss of records it may claim a vote that this replica
     *     no longer has
     */
    IdentityStore(ReplicaIdentity identity, ReplicaIdentity written) {
        this.identity = identity;
        this.written = written;
    }

    ReplicaIdentity identity() {
        return identity;
    }

    NodeNumbers generations() {
        return identity.generations();
    }

    /** Replaces the identity, and writes it to the journal if it differs from the newest one there. */
    void save(ReplicaIdentity next, Effects<Message, Record, Value> out) {
        identity = next;
        if (!next.equals(written)) {
            written = next;
            out.persist(new Record.Identified(next));
        }
    }
}
