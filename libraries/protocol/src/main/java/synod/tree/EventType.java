package synod.tree;

/** Types of watch events, with their numbers in the client protocol. */
public enum EventType {
    /** The znode was created. */
    CREATED(1),
    /** The znode was deleted. */
    DELETED(2),
    /** The data of the znode was set. */
    DATA_CHANGED(3),
    /** A child was created or deleted. */
    CHILDREN_CHANGED(4);

    private static final EventType[] ALL = values();

    private final int code;

    EventType(int code) {
        this.code = code;
    }

    /** Returns the number in the client protocol. */
    public int code() {
        return code;
    }

    /** Returns the type with this number, which must exist. */
    public static EventType of(int code) {
        return ALL[code - 1];
    }
}
