package synod.service.zookeeper.tree;

import java.util.ArrayList;
import java.util.List;
import synod.service.zookeeper.access.Caller;
import synod.tree.ErrorCode;
import synod.tree.Lifetime;
import synod.tree.Request;
import synod.tree.Txn;

/** Turns checked requests into transactions, see {@link Tree#prepare}. */
final class TxnBuilder {
    private final RequestValidator rules;

    TxnBuilder(RequestValidator rules) {
        this.rules = rules;
    }

    Txn prepare(OutstandingChanges pending, Request request, Caller caller, long zxid, long nowMillis) {
        return switch (request.kind()) {
            case CREATE, DELETE, SET_DATA, SET_ACL -> preparePart(pending, request, caller, zxid, nowMillis);
            case CHECK -> new Txn.Failed(zxid, nowMillis, ErrorCode.UNIMPLEMENTED);
            case MULTI -> prepareMulti(pending, (Request.Multi) request, caller, zxid, nowMillis);
        };
    }

    private Txn preparePart(OutstandingChanges pending, Request request, Caller caller, long zxid, long nowMillis) {
        return switch (request.kind()) {
            case CREATE -> {
                Request.Create create = (Request.Create) request;
                ErrorCode code = rules.create(create, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.Create(
                                zxid,
                                nowMillis,
                                rules.path,
                                create.data(),
                                rules.fixedAcl,
                                Lifetime.of(create.mode(), caller.session(), create.ttlMillis()),
                                rules.newCreates,
                                create.withStat())
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case DELETE -> {
                Request.Delete delete = (Request.Delete) request;
                ErrorCode code = rules.delete(delete, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.Delete(zxid, nowMillis, delete.path())
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case SET_DATA -> {
                Request.SetData set = (Request.SetData) request;
                ErrorCode code = rules.setData(set, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.SetData(zxid, nowMillis, set.path(), set.data(), rules.newVersion)
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case SET_ACL -> {
                Request.SetAcl set = (Request.SetAcl) request;
                ErrorCode code = rules.setAcl(set, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.SetAcl(zxid, nowMillis, set.path(), rules.fixedAcl, rules.newVersion)
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            case CHECK -> {
                Request.Check check = (Request.Check) request;
                ErrorCode code = rules.check(check, caller, pending);
                yield code == ErrorCode.OK
                        ? new Txn.Check(zxid, nowMillis, check.path())
                        : new Txn.Failed(zxid, nowMillis, code);
            }
            // A multi cannot contain another multi.
            case MULTI -> new Txn.Failed(zxid, nowMillis, ErrorCode.UNIMPLEMENTED);
        };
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
