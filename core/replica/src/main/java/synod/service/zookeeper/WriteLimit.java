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
        return switch (request) {
            case Request.Create _, Request.CreateIfMissing _, Request.SetData _, Request.SetAcl _ -> true;
            case Request.Delete _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _,
                    Request.Check _,
                    Request.CheckMissing _,
                    Request.CheckStat _ -> false;
            case Request.Multi multi -> multi.parts().stream().anyMatch(WriteLimit::canGrow);
        };
    }
}
