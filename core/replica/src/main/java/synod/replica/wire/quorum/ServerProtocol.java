package synod.replica.wire.quorum;

/** Values of {@code synod.protocol}. */
public enum ServerProtocol {
    /** Synod's own protocol, Multi-Paxos. */
    PAXOS("Multi-Paxos"),
    /** ZAB, the protocol of Apache ZooKeeper. Servers of both products can be in one ensemble. */
    ZAB("ZAB");

    /** The protocol of a server whose configuration names none. */
    public static final ServerProtocol DEFAULT = PAXOS;

    /** The default for a directory that was taken over from Apache ZooKeeper, until the migration is finished. */
    public static final ServerProtocol AFTER_TAKEOVER = ZAB;

    private final String title;

    ServerProtocol(String title) {
        this.title = title;
    }

    /** Returns the name for a sentence. */
    public String title() {
        return title;
    }
}
