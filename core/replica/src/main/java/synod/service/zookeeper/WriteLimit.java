package synod.service.zookeeper;

import synod.tree.Request;

/** Writes that a server refuses for a while with {@link synod.tree.ErrorCode#SYSTEM_ERROR}. */
public enum WriteLimit {
    /** All writes are accepted. */
    NONE,
    /** Writes that can make the data grow are refused. Clients can still delete znodes and end their sessions. */
    GROWTH,
    /** All writes are refused. Clients can still end their sessions. */
    ALL;

    /** Returns true if this write is refused. */
    public boolean refuses(Request request) {
        return this == ALL || (this == GROWTH && canGrow(request));
    }

    private static boolean canGrow(Request request) {
        return switch (request.kind()) {
            case CREATE, CREATE_IF_MISSING, SET_DATA, SET_ACL -> true;
            case DELETE, TRY_DELETE, DELETE_RECURSIVE, CHECK, CHECK_MISSING, CHECK_STAT -> false;
            case MULTI -> ((Request.Multi) request).parts().stream().anyMatch(WriteLimit::canGrow);
        };
    }
}
