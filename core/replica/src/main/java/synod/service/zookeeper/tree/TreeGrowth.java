package synod.service.zookeeper.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.DataRoom;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.Caller;
import synod.service.zookeeper.tree.storage.TreeMemory;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Request;
import synod.tree.Txn;

/** Judges writes by the memory that they can add to a tree. */
public final class TreeGrowth {
    /** The claim of a write to the reserve for locks and elections. */
    public enum LockUse {
        /** It adds only small ephemeral znodes, or short data to such znodes. */
        EPHEMERAL,
        /** It adds only small znodes that end by themselves, and a container is among them. Recipes use these as parents. */
        CONTAINER,
        /** It adds something else. */
        NONE
    }

    private final Tree tree;
    private final OutstandingChanges nothingPending;
    private final Znode found = new Znode();

    public TreeGrowth(Tree tree) {
        this.tree = tree;
        this.nothingPending = new OutstandingChanges(tree);
    }

    /** Returns true if a write, or a part of it, needs more memory than it replaces. Deletes in the same multi do not count. */
    public boolean adds(Request request) {
        return switch (request) {
            case Request.Create _ -> true;
            case Request.CreateIfMissing _ -> !tree.find(request.path(), found);
            case Request.Delete _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _,
                    Request.Check _,
                    Request.CheckMissing _,
                    Request.CheckStat _ -> false;
            case Request.SetData set -> {
                int length = set.data() == null ? 0 : set.data().length();
                // The list of members can differ between servers, and does not count.
                yield !set.path().equals(Paths.CONFIG) && tree.find(set.path(), found) && length > found.dataLength();
            }
            // The old list may stay for other znodes, so only a list that exists is free.
            case Request.SetAcl setAcl -> !tree.acls.contains(setAcl.acl());
            case Request.Multi multi -> firstThatAdds(multi) >= 0;
        };
    }

    /** Judges a write for which {@link #adds} is true. */
    public LockUse lockUse(Request request, List<Identity> identities) {
        List<Request> parts = request instanceof Request.Multi multi ? multi.parts() : List.of(request);
        LockUse use = LockUse.EPHEMERAL;
        long bytes = ofAuthEntries(request, identities);
        for (Request part : parts) {
            Request made = part instanceof Request.CreateIfMissing ifMissing ? ifMissing.create() : part;
            if (made instanceof Request.Create create
                    && (create.mode().isEphemeral() || create.mode() == CreateMode.CONTAINER)) {
                use = create.mode().isEphemeral() ? use : LockUse.CONTAINER;
                bytes += create.path().length()
                        + (create.data() == null ? 0 : create.data().length());
                bytes += TreeMemory.of(create.acl());
            } else if (made instanceof Request.SetData set && (!tree.find(set.path(), found) || found.isEphemeral())) {
                // An earlier part can create the missing znode.
                bytes += set.data() == null ? 0 : set.data().length();
            } else if (adds(made)) {
                return LockUse.NONE;
            }
        }
        return bytes <= DataRoom.SMALL_NODE_BYTES ? use : LockUse.NONE;
    }

    /** Returns the index of the first part that adds; -1 if there is none. */
    private int firstThatAdds(Request.Multi multi) {
        boolean hasDeleted = false;
        for (int i = 0; i < multi.parts().size(); i++) {
            Request part = multi.parts().get(i);
            // The znode that is there now may be gone when its part runs.
            if (adds(part) || (hasDeleted && part instanceof Request.CreateIfMissing)) {
                return i;
            }
            hasDeleted |= part instanceof Request.Delete
                    || part instanceof Request.TryDelete
                    || part instanceof Request.DeleteRecursive;
        }
        return -1;
    }

    /**
     * Returns the transaction of a write that fails whatever the size of the data is, or null. Clients create znodes that may exist,
     * and rely on that error.
     */
    public @Nullable Txn failure(Request request, Caller caller, long zxid, long timeMillis) {
        Txn prepared = tree.prepare(nothingPending, request, caller, zxid, timeMillis);
        return prepared instanceof Txn.Failed || prepared instanceof Txn.MultiFailed ? prepared : null;
    }

    /** Returns the transaction that refuses a write for which {@link #adds} is true. */
    public Txn refusal(Request request, long zxid, long timeMillis) {
        if (request instanceof Request.Multi multi) {
            int index = firstThatAdds(multi);
            return new Txn.MultiFailed(zxid, timeMillis, index, multi.parts().size(), ErrorCode.QUOTA_EXCEEDED);
        }
        return new Txn.Failed(zxid, timeMillis, ErrorCode.QUOTA_EXCEEDED);
    }

    /**
     * Returns the memory that the entries of the scheme {@code auth} in a write can need. Each stands for all identities of the
     * caller, so it can be far more than the length of the request.
     */
    public static long ofAuthEntries(Request request, List<Identity> identities) {
        long entries = authEntries(request);
        long each = 0;
        for (int i = 0; entries > 0 && i < identities.size(); i++) {
            each += TreeMemory.ofEntry(
                    identities.get(i).scheme(), identities.get(i).id());
        }
        return entries * each;
    }

    /** Returns the number of entries of the longest ACL in a write. An entry of the scheme {@code auth} counts for each identity. */
    public static long longestAcl(Request request, int identities) {
        return switch (request) {
            case Request.Create create -> length(create.acl(), identities);
            case Request.SetAcl setAcl -> length(setAcl.acl(), identities);
            case Request.CreateIfMissing createIfMissing -> longestAcl(createIfMissing.create(), identities);
            case Request.SetData _,
                    Request.Delete _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _,
                    Request.Check _,
                    Request.CheckMissing _,
                    Request.CheckStat _ -> 0;
            case Request.Multi multi -> {
                List<Request> parts = multi.parts();
                long longest = 0;
                for (int i = 0; i < parts.size(); i++) {
                    longest = Math.max(longest, longestAcl(parts.get(i), identities));
                }
                yield longest;
            }
        };
    }

    private static long length(List<Acl> acl, int identities) {
        return acl.size() + (long) AccessControl.countAuth(acl) * (identities - 1);
    }

    private static long authEntries(Request request) {
        return switch (request) {
            case Request.Create create -> AccessControl.countAuth(create.acl());
            case Request.SetAcl setAcl -> AccessControl.countAuth(setAcl.acl());
            case Request.CreateIfMissing createIfMissing -> authEntries(createIfMissing.create());
            case Request.SetData _,
                    Request.Delete _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _,
                    Request.Check _,
                    Request.CheckMissing _,
                    Request.CheckStat _ -> 0;
            case Request.Multi multi -> {
                List<Request> parts = multi.parts();
                long sum = 0;
                for (int i = 0; i < parts.size(); i++) {
                    sum += authEntries(parts.get(i));
                }
                yield sum;
            }
        };
    }
}
