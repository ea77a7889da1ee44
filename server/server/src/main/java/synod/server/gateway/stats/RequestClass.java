package synod.server.gateway.stats;

import synod.wire.zookeeper.OpCode;

/** Kinds of requests for metrics. Their names are those of ZooKeeper's counters {@code op_count_*}. */
public enum RequestClass {
    CREATE(Group.WRITE),
    DELETE(Group.WRITE),
    SET_DATA(Group.WRITE),
    SET_ACL(Group.WRITE),
    RECONFIG(Group.WRITE),
    MULTI(Group.MULTI),
    MULTI_READ(Group.READ),
    CHECK(Group.READ),
    EXISTS(Group.READ),
    GET_DATA(Group.READ),
    GET_ACL(Group.READ),
    GET_CHILDREN(Group.READ),
    GET_ALL_CHILDREN_NUMBER(Group.READ),
    GET_EPHEMERALS(Group.READ),
    WHO_AM_I(Group.READ),
    SYNC(Group.SYNC),
    PING(Group.PING),
    ADD_WATCH(Group.WATCH),
    CHECK_WATCHES(Group.WATCH),
    REMOVE_WATCHES(Group.WATCH),
    SET_WATCHES(Group.WATCH),
    CREATE_SESSION(Group.SESSION),
    CLOSE_SESSION(Group.SESSION),
    CONTINUE_SESSION(Group.SESSION),
    AUTHENTICATE(Group.SESSION),
    OTHER(Group.READ);

    /** The kinds that share a histogram of their durations. */
    enum Group {
        READ,
        WRITE,
        MULTI,
        SYNC,
        SESSION,
        WATCH,
        PING
    }

    final Group group;

    RequestClass(Group group) {
        this.group = group;
    }

    /** Returns the kind of an operation of the protocol. */
    static RequestClass of(int operation) {
        return switch (operation) {
            case OpCode.CREATE,
                    OpCode.CREATE2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.CREATE_IF_NOT_EXISTS -> CREATE;
            case OpCode.DELETE, OpCode.DELETE_CONTAINER, OpCode.REMOVE_RECURSIVE, OpCode.TRY_REMOVE -> DELETE;
            case OpCode.SET_DATA -> SET_DATA;
            case OpCode.SET_ACL -> SET_ACL;
            case OpCode.RECONFIG -> RECONFIG;
            case OpCode.MULTI -> MULTI;
            case OpCode.MULTI_READ -> MULTI_READ;
            case OpCode.CHECK, OpCode.CHECK_NOT_EXISTS, OpCode.CHECK_STAT -> CHECK;
            case OpCode.EXISTS -> EXISTS;
            case OpCode.GET_DATA -> GET_DATA;
            case OpCode.GET_ACL -> GET_ACL;
            case OpCode.GET_CHILDREN,
                    OpCode.GET_CHILDREN2,
                    OpCode.LIST_PAGE,
                    OpCode.FILTERED_LIST,
                    OpCode.LIST_WITH_STAT_AND_DATA,
                    OpCode.LIST_RECURSIVE -> GET_CHILDREN;
            case OpCode.GET_ALL_CHILDREN_NUMBER -> GET_ALL_CHILDREN_NUMBER;
            case OpCode.GET_EPHEMERALS -> GET_EPHEMERALS;
            case OpCode.WHO_AM_I -> WHO_AM_I;
            case OpCode.SYNC -> SYNC;
            case OpCode.PING -> PING;
            case OpCode.ADD_WATCH -> ADD_WATCH;
            case OpCode.CHECK_WATCHES -> CHECK_WATCHES;
            case OpCode.REMOVE_WATCHES -> REMOVE_WATCHES;
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES2 -> SET_WATCHES;
            case OpCode.CLOSE_SESSION -> CLOSE_SESSION;
            case OpCode.AUTH, OpCode.SASL -> AUTHENTICATE;
            default -> OTHER;
        };
    }

    /** Returns true if ZooKeeper counts the latency of these requests as that of writes. */
    boolean isUpdate() {
        return group == Group.WRITE || group == Group.MULTI || group == Group.SESSION;
    }

    /** Returns true if the reply waits for the other servers. */
    public boolean needsQuorum() {
        return (isUpdate() && this != AUTHENTICATE) || group == Group.SYNC;
    }

    /** Returns true if ZooKeeper has a counter for these requests. */
    boolean hasCounter() {
        return this != CONTINUE_SESSION && this != AUTHENTICATE && this != OTHER;
    }
}
