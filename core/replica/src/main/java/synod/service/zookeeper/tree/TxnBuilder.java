package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.List;
import synod.service.zookeeper.access.Caller;
import synod.tree.ErrorCode;
import synod.tree.Reply;
import synod.tree.Request;
import synod.tree.Txn;

/** Turns checked requests into transactions, see {@link Tree#prepare}. */
final class TxnBuilder {
    private final RequestValidator rules;

    private final SubtreeDeletion subtrees;

    /** The argument for a request that is applied at once. */
    final OutstandingChanges nothingPending;

    TxnBuilder(Tree tree, RequestValidator rules) {
        this.nothingPending = new OutstandingChanges(tree);
        this.rules = rules;
        this.subtrees = new SubtreeDeletion(tree, rules);
    }

    Txn prepare(OutstandingChanges pending, Request request, Caller caller, long zxid, long nowMillis) {
        subtrees.beginTransaction();
        return switch (request) {
            case Request.Create _,
                    Request.Delete _,
                    Request.SetData _,
                    Request.SetAcl _,
                    Request.CreateIfMissing _,
                    Request.TryDelete _,
                    Request.DeleteRecursive _ -> preparePart(pending, request, caller, zxid, nowMillis);
            case Request.Check _, Request.CheckMissing _, Request.CheckStat _ ->
                new Txn.Failed(zxid, nowMillis, ErrorCode.UNIMPLEMENTED);
            case Request.Multi multi -> prepareMulti(pending, multi, caller, zxid, nowMillis);
        };
    }

    Txn preparePart(OutstandingChanges pending, Request request, Caller caller, long zxid, long nowMillis) {
        return switch (request) {
            case Request.Create create -> {
                ErrorCode code = rules.create(create, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.Create(
                                zxid,
                                nowMillis,
                                rules.path,
                                create.data(),
                                rules.fixedAcl,
                                RequestValidator.lifetime(create, caller),
                                rules.newCreates,
                                create.withStat())
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case Request.Delete delete -> {
                ErrorCode code = rules.delete(delete, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.Delete(zxid, nowMillis, delete.path())
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case Request.SetData set -> {
                ErrorCode code = rules.setData(set, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.SetData(zxid, nowMillis, set.path(), set.data(), rules.newVersion)
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case Request.SetAcl set -> {
                ErrorCode code = rules.setAcl(set, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.SetAcl(zxid, nowMillis, set.path(), rules.fixedAcl, rules.newVersion)
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case Request.Check check -> checked(check, rules.check(check, caller, pending), zxid, nowMillis);
            case Request.CheckMissing checkMissing ->
                checked(request, rules.checkMissing(checkMissing, caller, pending), zxid, nowMillis);
            case Request.CheckStat checkStat ->
                checked(request, rules.checkStat(checkStat, caller, pending, zxid, nowMillis), zxid, nowMillis);
            case Request.CreateIfMissing createIfMissing ->
                createIfMissing(pending, createIfMissing, caller, zxid, nowMillis);
            case Request.TryDelete tryDelete -> tryDelete(pending, tryDelete, caller, zxid, nowMillis);
            case Request.DeleteRecursive deleteRecursive ->
                subtrees.prepare(pending, deleteRecursive, caller, zxid, nowMillis);
            // A multi cannot contain another multi.
            case Request.Multi _ -> new Txn.Failed(zxid, nowMillis, ErrorCode.UNIMPLEMENTED);
        };
    }

    private static Txn checked(Request check, ErrorCode code, long zxid, long nowMillis) {
        return code == ErrorCode.OK
                ? new Txn.Check(zxid, nowMillis, check.path())
                : new Txn.Failed(zxid, nowMillis, code);
    }

    private Txn createIfMissing(
            OutstandingChanges pending, Request.CreateIfMissing request, Caller caller, long zxid, long nowMillis) {
        if (request.create().mode().isSequential()) {
            return new Txn.Failed(zxid, nowMillis, ErrorCode.BAD_ARGUMENTS);
        }
        Txn txn = preparePart(pending, request.create(), caller, zxid, nowMillis);
        return txn instanceof Txn.Failed failed && failed.code() == ErrorCode.NODE_EXISTS
                ? new Txn.Unchanged(zxid, nowMillis, new Reply.Created(request.path(), null))
                : txn;
    }

    private Txn tryDelete(
            OutstandingChanges pending, Request.TryDelete request, Caller caller, long zxid, long nowMillis) {
        Txn txn = preparePart(pending, new Request.Delete(request.path(), request.version()), caller, zxid, nowMillis);
        // A guard also answers BadVersion, for an old fence. The check of that fence then fails the multi.
        boolean isSkipped = txn instanceof Txn.Failed failed
                && (failed.code() == ErrorCode.NO_NODE
                        || failed.code() == ErrorCode.BAD_VERSION
                        || failed.code() == ErrorCode.NOT_EMPTY);
        return isSkipped ? new Txn.Unchanged(zxid, nowMillis, Reply.Deleted.INSTANCE) : txn;
    }

    private Txn prepareMulti(
            OutstandingChanges pending, Request.Multi multi, Caller caller, long zxid, long nowMillis) {
        OutstandingChanges fork = pending.fork(multi.parts());
        List<Txn> parts = new ArrayList<>(multi.parts().size());
        for (Request part : multi.parts()) {
            Txn txn = preparePart(fork, part, caller, zxid, nowMillis);
            if (txn instanceof Txn.Failed failed) {
                int count = multi.parts().size();
                return new Txn.MultiFailed(zxid, nowMillis, parts.size(), count, failed.code());
            }
            fork.push(txn);
            parts.add(txn);
        }
        return new Txn.Multi(zxid, nowMillis, List.copyOf(parts));
    }
}
