package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.client.AccessRule;
import synod.kernel.Bytes;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.api.SlicedWork;
import synod.server.api.VisibleWalk;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.tree.SubtreeDeletion;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Lifetime;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.KeeperFlag;

/**
 * Answers {@code PUT}, {@code POST} and {@code DELETE} of {@code /api/v1/tree/PATH}. Except for an atomic delete, a request changes at
 * most one piece of a subtree, so the caller sees the progress and can stop. For the event loop only.
 */
final class TreeWrites {
    private static final int PIECE_ZNODES = 500;

    /** The room in a request for its header and for the end of a multi. */
    private static final int HEADER_BYTES = 64;

    private final SlicedWork work;
    private final WriteSender sender;
    private final int pieceBytes;

    /** @param maxFrameBytes the maximum length of a client's request */
    TreeWrites(SlicedWork work, WriteSender sender, int maxFrameBytes) {
        this.work = work;
        this.sender = sender;
        this.pieceBytes = maxFrameBytes - HEADER_BYTES;
    }

    void answer(ApiCall call) {
        if (call.request().method().equals("PUT")) {
            Request set = new Request.SetData(call.path(), data(call), version(call));
            sender.send(call, List.of(set), reply -> JsonObject.of("stat", ZnodeFields.stat(reply.readStat())));
        } else if (!call.request().method().equals("DELETE")) {
            switch (call.arguments().word("op", "create", "acl", "copy", "move")) {
                case "acl" -> setAcl(call);
                case "copy" -> copy(call);
                case "move" -> move(call);
                default -> create(call);
            }
        } else if (call.arguments().flag("recursive", false)) {
            deleteSubtree(call);
        } else {
            sender.send(
                    call,
                    List.of(new Request.Delete(call.path(), version(call))),
                    reply -> JsonObject.of("deleted", List.of(Paths.text(call.path())))
                            .with("remaining", 0));
        }
    }

    private static @Nullable Bytes data(ApiCall call) {
        return call.arguments().flag("null", false) ? null : call.request().body();
    }

    private static int version(ApiCall call) {
        if (!call.arguments().has("version")) {
            throw new IllegalArgumentException(
                    "the parameter version is missing: use the version that you have read, or -1 for any");
        }
        return call.arguments().number("version", -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private static List<Acl> acl(ApiCall call) {
        return call.arguments()
                .text("acl")
                .lines()
                .map(AccessRule::parse)
                .map(TreeWrites::entry)
                .toList();
    }

    private static Acl entry(AccessRule rule) {
        if (rule.scheme().equals("digest") && rule.id().endsWith(":x")) {
            throw new IllegalArgumentException(
                    "the entry " + rule + " has x instead of a hash, and would lock its owner"
                            + " out: read the ACL with the permission admin");
        }
        return Acl.of(rule.permissions(), rule.scheme(), rule.id());
    }

    private void create(ApiCall call) {
        boolean isSequential = call.arguments().flag("sequential", false);
        boolean isContainer =
                call.arguments().word("kind", "persistent", "container").equals("container");
        if (isContainer && isSequential) {
            throw new IllegalArgumentException("a container cannot be sequential");
        }
        CreateMode plain = isSequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
        List<Acl> acl = call.arguments().has("acl")
                ? acl(call)
                : InheritedAcls.unmarked(ZnodeFields.completeAcl(
                        call.caller().read(work.node().tree(), Paths.parent(call.path())), call.caller()));
        Request create =
                new Request.Create(call.path(), data(call), acl, isContainer ? CreateMode.CONTAINER : plain, true);
        sender.send(call, List.of(create), reply -> JsonObject.of("path", reply.readString()));
    }

    private void setAcl(ApiCall call) {
        List<Acl> acl = acl(call);
        if (!call.arguments().flag("recursive", false)) {
            sender.send(
                    call,
                    List.of(new Request.SetAcl(call.path(), acl, version(call))),
                    reply -> JsonObject.of("changed", 1).with("hidden", 0).with("next", null));
            return;
        }
        List<Acl> stored = AccessControl.fix(acl, call.caller().identities());
        if (stored == null) {
            throw ApiException.of(ErrorCode.INVALID_ACL, call.path());
        }
        if (!call.caller().may(Acl.READ, stored)) {
            throw new IllegalArgumentException(
                    "with this ACL you could not read the rest of the subtree: add an entry for yourself");
        }
        // A multi cannot contain this operation.
        List<Request> sets = new ArrayList<>();
        VisibleWalk walk = new VisibleWalk(call).resumed();
        walk.run(
                work,
                row -> sets.size() < PIECE_ZNODES
                        && sets.add(new Request.SetAcl(
                                row.path(), row.path().equals(call.path()) ? acl : below(row, stored), row.aversion())),
                () -> sender.send(
                        call,
                        sets,
                        reply -> JsonObject.of("changed", sets.size())
                                .with("hidden", walk.hidden())
                                .with("next", walk.next())));
    }

    /** Returns the new ACL of a descendant, which neither gains nor loses the mark of inherited ACLs. */
    private static List<Acl> below(ZnodeRow row, List<Acl> acl) {
        return InheritedAcls.isMarked(row.acl()) ? InheritedAcls.marked(acl) : InheritedAcls.unmarked(acl);
    }

    /** The operations of one multi. */
    private final class Piece {
        final List<Request> parts = new ArrayList<>();
        private long bytes;

        /** Adds an operation of about this length. Returns false if the piece is full. */
        boolean add(Request part, long length) {
            bytes += length;
            return (parts.isEmpty() || (parts.size() < PIECE_ZNODES && bytes <= pieceBytes)) && parts.add(part);
        }

        List<Request> requests() {
            return parts.isEmpty() ? List.of() : List.of(new Request.Multi(parts));
        }
    }

    private static Bytes target(ApiCall call) {
        Bytes target = call.arguments().path("to");
        if (Paths.contains(call.path(), target) || target.length() == 1) {
            throw new IllegalArgumentException("to must be a new path outside " + Paths.text(call.path()));
        }
        return target;
    }

    /** An open znode stays open if its copy gets no new mark above it. Otherwise a rename would lock out its users. */
    private List<Acl> copiedAcl(ApiCall call, Bytes target, ZnodeRow row) {
        Tree tree = work.node().tree();
        if (!tree.hasInheritedAcls() || !row.acl().equals(Acl.OPEN)) {
            return ZnodeFields.completeAcl(row, call.caller());
        }
        boolean entersMark = false;
        for (Bytes above = target; !Paths.contains(above, call.path()); above = Paths.parent(above)) {
            ZnodeRow ancestor = tree.rows().find(above);
            // The target itself has the ACL of the source.
            entersMark |= !above.equals(target) && ancestor != null && InheritedAcls.isMarked(ancestor.acl());
        }
        return entersMark ? Acl.OPEN : InheritedAcls.EXACTLY_OPEN;
    }

    private boolean addCopy(Piece piece, ApiCall call, Bytes target, ZnodeRow row) {
        int rootLength = call.path().length();
        Bytes path = Paths.of(Paths.text(target)
                + Paths.text(row.path().slice(rootLength, row.path().length() - rootLength)));
        boolean hasTtl = Lifetime.hasTtl(row.lifetime());
        CreateMode plain = Lifetime.isContainer(row.lifetime()) ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
        List<Acl> acl = copiedAcl(call, target, row);
        Request create = new Request.Create(
                path,
                row.data(),
                acl,
                hasTtl ? CreateMode.PERSISTENT_WITH_TTL : plain,
                hasTtl ? Lifetime.ttlMillis(row.lifetime()) : -1,
                false);
        // The length also has room for the delete of a move.
        return piece.add(create, (long) row.bytes() + path.length() + (acl.equals(row.acl()) ? 0 : HEADER_BYTES));
    }

    private void copy(ApiCall call) {
        Bytes target = target(call);
        Piece piece = new Piece();
        VisibleWalk walk = new VisibleWalk(call).resumed();
        VisibleWalk.Visitor collect = row -> {
            if (row.isEphemeral() && row.path().equals(call.path())) {
                throw ofSession(row, "copied");
            }
            return row.isEphemeral() || addCopy(piece, call, target, row);
        };
        walk.run(
                work,
                collect,
                () -> sender.send(
                        call,
                        piece.requests(),
                        reply -> JsonObject.of("copied", piece.parts.size())
                                .with("hidden", walk.hidden())
                                .with("next", walk.next())));
    }

    /** The deletes check the versions of the copied data, and fail if there are new children. So a move loses no data. */
    private void move(ApiCall call) {
        Bytes target = target(call);
        Piece piece = new Piece();
        ArrayDeque<Request> deletes = new ArrayDeque<>();
        VisibleWalk.Visitor collect = row -> {
            if (row.isEphemeral()) {
                throw ofSession(row, "moved");
            }
            deletes.addFirst(new Request.Delete(row.path(), row.version()));
            return addCopy(piece, call, target, row);
        };
        VisibleWalk walk = new VisibleWalk(call);
        walk.run(work, collect, () -> {
            refuseHidden(walk, call);
            if (walk.next() != null) {
                throw new ApiException(
                        ApiException.TOO_LARGE,
                        "too_large",
                        "a move takes at most " + PIECE_ZNODES + " znodes and " + pieceBytes
                                + " bytes: copy the subtree, then delete it");
            }
            piece.parts.addAll(deletes);
            sender.send(call, piece.requests(), reply -> JsonObject.of("moved", deletes.size()));
        });
    }

    private static ApiException ofSession(ZnodeRow row, String action) {
        return new ApiException(
                ApiException.CONFLICT,
                "ephemeral",
                Paths.text(row.path()) + " belongs to a session and cannot be " + action);
    }

    private static void refuseHidden(VisibleWalk walk, ApiCall call) {
        if (walk.hidden() > 0) {
            throw new ApiException(
                    ApiException.FORBIDDEN,
                    "no_auth",
                    "there are znodes below " + Paths.text(call.path())
                            + " that you may not read: log in with an identity that may");
        }
    }

    /** Returns the number of znodes in the subtree. It must be the argument {@code count}, if there is one. */
    private int confirmedSize(ApiCall call) {
        Znode znode = new Znode();
        int size = work.node().tree().find(call.path(), znode) ? 1 + znode.descendants() : 0;
        if (call.arguments().number("count", size, 0, Integer.MAX_VALUE) != size) {
            throw new ApiException(
                    ApiException.CONFLICT,
                    "count_changed",
                    Paths.text(call.path()) + " has " + size + " znodes now: check it again");
        }
        return size;
    }

    private void deleteSubtree(ApiCall call) {
        Bytes root = call.path();
        call.caller().read(work.node().tree(), root);
        if (Paths.isReserved(root)) {
            throw ApiException.of(ErrorCode.BAD_ARGUMENTS, root);
        }
        int size = confirmedSize(call);
        if (call.arguments().flag("atomic", false)) {
            deleteAtOnce(call, size);
        } else {
            deletePiece(call);
        }
    }

    /** With the size as its limit, the write deletes no more znodes than the caller has confirmed. */
    private void deleteAtOnce(ApiCall call, int size) {
        if (!work.node().front().clients().keeperFlags().contains(KeeperFlag.REMOVE_RECURSIVE)) {
            throw new ApiException(
                    ApiException.UNSUPPORTED,
                    "unsupported",
                    "a delete in one transaction needs Multi-Paxos: delete the subtree in pieces");
        }
        if (size > SubtreeDeletion.MAX_ZNODES) {
            throw new ApiException(
                    ApiException.TOO_LARGE,
                    "too_large",
                    "one transaction deletes at most " + SubtreeDeletion.MAX_ZNODES
                            + " znodes: delete the subtree in pieces");
        }
        VisibleWalk walk = new VisibleWalk(call);
        walk.run(work, row -> true, () -> {
            refuseHidden(walk, call);
            sender.send(
                    call,
                    List.of(new Request.DeleteRecursive(call.path(), size)),
                    reply -> JsonObject.of("deleted", List.of(Paths.text(call.path())))
                            .with("remaining", 0));
        });
    }

    private void deletePiece(ApiCall call) {
        Piece piece = new Piece();
        List<String> deleted = new ArrayList<>();
        // A znode is due when the walk has left its subtree.
        ArrayDeque<ZnodeRow> open = new ArrayDeque<>();
        Predicate<Bytes> closeUpTo = path -> {
            while (!open.isEmpty() && !Paths.contains(open.getLast().path(), path)) {
                ZnodeRow row = open.removeLast();
                if (!piece.add(
                        new Request.Delete(row.path(), row.version()),
                        row.path().length() + (long) HEADER_BYTES)) {
                    return false;
                }
                deleted.add(Paths.text(row.path()));
            }
            return true;
        };
        VisibleWalk walk = new VisibleWalk(call);
        walk.run(work, row -> closeUpTo.test(row.path()) && open.add(row), () -> {
            refuseHidden(walk, call);
            // The caller confirms the rest with the next request. So it must not count znodes that are created from now
            // on.
            int size = confirmedSize(call);
            boolean isLast = walk.next() == null && closeUpTo.test(Paths.ROOT);
            sender.send(
                    call,
                    piece.requests(),
                    reply -> JsonObject.of("deleted", deleted).with("remaining", isLast ? 0 : size - deleted.size()));
        });
    }
}
