package synod.sim.zab;

import synod.zab.Transaction;

/**
 * State of the simulated state machine.
 *
 * @param zxid last applied transaction
 * @param count number of applied transactions
 * @param digest depends on all applied transactions and their order
 */
record ReplicaState(long zxid, int count, long digest) {
    static final ReplicaState EMPTY = new ReplicaState(0, 0, 0);

    ReplicaState apply(Transaction transaction) {
        long next = (digest ^ transaction.zxid()) * 0x9e37_79b9_7f4a_7c15L;
        next = (next ^ transaction.data().hashCode()) * 0xbf58_476d_1ce4_e5b9L;
        return new ReplicaState(transaction.zxid(), count + 1, next ^ (next >>> 29));
    }
}
