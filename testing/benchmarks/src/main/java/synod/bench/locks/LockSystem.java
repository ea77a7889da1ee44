package synod.bench.locks;

/** A system in the comparison of locks. */
enum LockSystem {
    SYNOD("Synod"),
    SYNOD_WITH_FENCE("Synod with a fence"),
    CURATOR("Curator at the leader"),
    CURATOR_AT_FOLLOWER("Curator at a follower"),
    ETCD("etcd");

    /** The address of the leader for each protocol, and the client port of one follower. */
    record Leaders(String locks, String znodes, String etcd, String follower) {}

    final String title;

    LockSystem(String title) {
        this.title = title;
    }

    /** Returns the name of a lock that no other system uses. A lock keeps its fence forever. */
    String lock(int number) {
        return "turns-" + name() + "-" + number;
    }

    LockUser connect(Leaders leaders, int leaseSeconds) throws InterruptedException {
        return switch (this) {
            case SYNOD -> new SynodUser(leaders, leaseSeconds, false);
            case SYNOD_WITH_FENCE -> new SynodUser(leaders, leaseSeconds, true);
            case CURATOR -> new CuratorUser(leaders.znodes(), leaseSeconds);
            case CURATOR_AT_FOLLOWER -> new CuratorUser(leaders.follower(), leaseSeconds);
            case ETCD -> new EtcdUser(leaders.etcd(), leaseSeconds);
        };
    }
}
