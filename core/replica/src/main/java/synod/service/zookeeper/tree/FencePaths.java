package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.service.zookeeper.access.Caller;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Identity;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.tree.Request;

/**
 * The znodes that show the state of named locks: {@code /synod/fences/NAME}, with {@code %2F} for a slash and {@code %25} for a
 * percent sign in the name. The version of such a znode grows by 1 when its lock becomes exclusively held, and by 1 when that
 * ends. So a client that holds the lock can add a check of this version to its {@code multi}, and a late write of a former holder
 * fails.
 *
 * <p>All clients may read these znodes. None may write them, not even the super user: a new znode would begin with version 0 and
 * accept old checks again. The servers delete a fence with the node of its lock. They keep the highest version of all deleted fences as
 * the version of {@code /synod/fences}, and new fences begin there. So mirrors and exports have this number too.
 */
public final class FencePaths {
    /** The parent of all fences. */
    static final Bytes ROOT = Paths.of("/synod/fences");

    /** The version that matches all others. No fence has it. */
    static final int ANY_VERSION = -1;

    /** Permanent nodes keep their fences, so their number needs a limit. Guards get theirs in any case. */
    static final int MAX_FENCES = 50_000;

    /** No client can prove this identity. */
    private static final Identity SERVERS = Identity.of("servers", "");

    private static final Caller WRITER =
            new Caller(Caller.NO_SESSION, List.of(SERVERS, Identity.of("super", "")), false);

    private FencePaths() {}

    /** Returns the fence of a lock. */
    public static Bytes of(Bytes lock) {
        ByteWriter out = new ByteWriter(ROOT.length() + lock.length() + 8);
        out.write(ROOT);
        out.writeByte('/');
        for (int i = 1; i < lock.length(); i++) {
            int letter = lock.at(i);
            if (letter == '/' || letter == '%') {
                out.writeByte('%');
                out.writeByte('2');
                out.writeByte(letter == '/' ? 'F' : '5');
            } else {
                out.writeByte(letter);
            }
        }
        return out.toBytes();
    }

    /** Returns true if a client must not write a znode. */
    static boolean isForbidden(Bytes path, Caller caller) {
        return Paths.isWithin(path, ROOT) && !caller.identities().contains(SERVERS);
    }

    /** Returns true if a version of a fence means that the lock is held. */
    static boolean isHeld(int version) {
        return (version & 1) == 1;
    }

    /**
     * Returns true if a change of a lock must be written to its fence: if the fence exists, if a guard names the lock, or if the holder
     * wants a fence and there is room for it.
     */
    public static boolean isUsed(Tree tree, Bytes fence, boolean isWanted) {
        Znode found = new Znode();
        return tree.find(fence, found)
                || tree.guards.needs(fence)
                || (isWanted && (!tree.find(ROOT, found) || found.numChildren() < MAX_FENCES));
    }

    /** Returns the next version with the right meaning. The present one may come from an import, which has no locks. */
    static int next(int version, boolean isHeld) {
        int next = version + (isHeld(version) == isHeld ? 2 : 1);
        return next == ANY_VERSION ? next + 2 : next;
    }

    /**
     * Writes a fence at this zxid. Creates it and its parents if they are missing.
     *
     * @param isHeld true if the lock has a new exclusive holder, false if it has none
     */
    public static Reply write(
            Tree tree, Bytes fence, Bytes lock, boolean isHeld, long zxid, long timeMillis, Changes changes) {
        Znode found = new Znode();
        int version = tree.find(fence, found) ? found.version() : 0;
        int steps = next(version, isHeld) - version;
        List<Request> parts = new ArrayList<>();
        for (Bytes path : List.of(Paths.SYNOD, ROOT, fence)) {
            if (!tree.find(path, found)) {
                Bytes data = path.equals(fence) ? lock : Bytes.EMPTY;
                parts.add(new Request.Create(path, data, Acl.READ_ONLY, CreateMode.PERSISTENT, false));
            }
        }
        for (int i = 0; i < steps; i++) {
            parts.add(new Request.SetData(fence, lock, ANY_VERSION));
        }
        return tree.execute(new Request.Multi(parts), WRITER, zxid, timeMillis, changes);
    }

    /** Returns the even version at which a missing fence must begin; 0 if the fence exists. */
    public static int firstVersion(Tree tree, Bytes fence) {
        Znode found = new Znode();
        return !tree.find(fence, found) && tree.find(ROOT, found) ? found.version() & ~1 : 0;
    }

    /** Deletes the fence of a free lock at this zxid. Returns false if there is none, or if it must stay. */
    public static boolean delete(Tree tree, Bytes fence, long zxid, long timeMillis, Changes changes) {
        Znode found = new Znode();
        if (!tree.find(fence, found) || found.numChildren() > 0 || tree.guards.needs(fence)) {
            return false;
        }
        // An import can contain a fence that looks held.
        int last = found.version() + (found.version() & 1);
        if (last + 1 == ANY_VERSION) {
            return false;
        }
        tree.execute(new Request.Delete(fence, ANY_VERSION), WRITER, zxid, timeMillis, changes);
        raise(tree, ROOT, last, changes);
        return true;
    }

    /** Raises a fence to an even version or the one after it, unless it is higher already. Its meaning stays. */
    public static void raise(Tree tree, Bytes path, int first, Changes changes) {
        ZnodeRow fence = first == 0 ? null : tree.rows().find(path);
        if (fence != null && Integer.compareUnsigned(fence.version(), first) < 0) {
            tree.rows()
                    .put(fence.withCounters(first + (fence.version() & 1), fence.creates(), fence.lifetime()), changes);
        }
    }

    /** Marks all locks as free, with versions that are at least {@code distance} higher. The distance must be even. */
    public static void leap(Tree tree, int distance, Changes changes) {
        for (Bytes path : tree.rows().paths(ROOT)) {
            ZnodeRow fence = tree.rows().find(path);
            if (fence != null && (!path.equals(ROOT) || fence.version() != 0)) {
                tree.rows()
                        .put(
                                fence.withCounters(
                                                next(fence.version() + distance, false),
                                                fence.creates(),
                                                fence.lifetime())
                                        .withZxids(fence.czxid(), tree.lastZxid(), fence.pzxid()),
                                changes);
            }
        }
    }
}
