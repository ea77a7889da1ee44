package synod.replica.serving;

/** The reason why a server does not take all clients. */
public enum Obstacle {
    WRONG_STATE("the data of this server differs from that of the others"),
    REPAIR("this server repairs its data"),
    HELD("the cluster of this server is in question"),
    OVERTAKEN("the other servers have continued with a conflicting history"),
    REMOVED("this server is no member of the ensemble"),
    DISPUTED("another member has a conflicting history"),
    NO_DATA("this server has none of the data of its ensemble"),
    DISK("the disk of this server is full or does not respond"),
    UNHEARD("the leader does not hear this server"),
    NO_LEADER("this server has no leader"),
    SNAPSHOT("this server has not caught up with the leader, and copies a snapshot"),
    TOO_OLD("this server has not caught up with the leader, and its data is too old for any client"),
    CATCHING_UP("this server has not caught up with the leader");

    private final String text;

    Obstacle(String text) {
        this.text = text;
    }

    /** Returns a sentence for the operator, without a full stop. */
    public String text() {
        return text;
    }
}
