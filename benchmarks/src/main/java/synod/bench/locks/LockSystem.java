package synod.bench.locks;

/** A system in the comparison of locks. */
enum LockSystem {
    SYNOD("Synod"),
    CURATOR("Curator on Synod"),
    ETCD("etcd");

    /** The address of the leader for each protocol. */
    record Leaders(String locks, String znodes, String etcd) {}

    final String title;

    LockSystem(String title) {
        this.title = title;
    }

    LockUser connect(Leaders leaders, int leaseSeconds) throws InterruptedException {
        return switch (this) {
            case SYNOD -> new SynodUser(leaders, leaseSeconds);
            case CURATOR -> new CuratorUser(leaders.znodes(), leaseSeconds);
            case ETCD -> new EtcdUser(leaders.etcd(), leaseSeconds);
        };
    }
}
