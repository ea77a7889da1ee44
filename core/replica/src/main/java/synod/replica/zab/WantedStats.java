package synod.replica.zab;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.tree.Request;
import synod.tree.Txn;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.OrderedTransaction;
import synod.wire.zookeeper.RequestDecoder;

/**
 * The creates in a multi whose client wants the Stat. The server of the client remembers them, because the transaction does not
 * mark them if Synod or an older release of Apache ZooKeeper leads.
 *
 * @param parts their positions in the multi
 */
record WantedStats(List<Integer> parts) {
    static final WantedStats NONE = new WantedStats(Collections.emptyList());

    /** Reads a request that this server has decoded before. */
    static WantedStats of(int type, Bytes body) {
        try {
            if (type != OpCode.MULTI || !(RequestDecoder.write(type, body) instanceof Request.Multi multi)) {
                return NONE;
            }
            List<Integer> parts = new ArrayList<>();
            for (int i = 0; i < multi.parts().size(); i++) {
                if (multi.parts().get(i) instanceof Request.Create create && create.withStat()) {
                    parts.add(i);
                }
            }
            return parts.isEmpty() ? NONE : new WantedStats(parts);
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("a multi that was read before is malformed: " + e.getMessage());
        }
    }

    /** Returns the transaction of the request, changed so that its result has these Stats. */
    OrderedTransaction addTo(OrderedTransaction result) {
        if (parts.isEmpty() || !(result.change() instanceof Txn.Multi multi)) {
            return result;
        }
        List<Txn> changes = new ArrayList<>(multi.parts());
        for (int part : parts) {
            if (part < changes.size() && changes.get(part) instanceof Txn.Create create) {
                changes.set(part, withStat(create));
            }
        }
        Txn change = new Txn.Multi(multi.zxid(), multi.timeMillis(), changes);
        return new OrderedTransaction(
                result.session(), result.cxid(), result.zxid(), result.timeMillis(), result.type(), 0, change);
    }

    private static Txn withStat(Txn.Create create) {
        return new Txn.Create(
                create.zxid(),
                create.timeMillis(),
                create.path(),
                create.data(),
                create.acl(),
                create.lifetime(),
                create.parentCreates(),
                true);
    }
}
