package synod.service.zookeeper.commands;

import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.RequestBatch;
import synod.replica.log.Service;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Request;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestDecoder;

/**
 * Tells the writes that may be answered before a disk has them. A write is plain if its loss takes back nothing that others use as a
 * promise. So it has nothing to do with sessions, ephemeral or sequential znodes, mirrors, or another service.
 */
public final class PlainWrites {
    private final ZooKeeperState state;
    private final Znode found = new Znode();

    public PlainWrites(ZooKeeperState state) {
        this.state = state;
    }

    /** Returns false while another ensemble may copy the applied writes, which no loss here could take back. */
    public boolean areAllowed() {
        return !state.isMigrating()
                && state.shipping().subscribers().isEmpty()
                && state.shipping().mirrors().isEmpty();
    }

    /** Returns true if a batch has only plain writes. */
    public boolean arePlain(RequestBatch batch) {
        ByteReader in = new ByteReader(batch.requests());
        try {
            for (int i = 0; i < batch.count(); i++) {
                if (in.peekByte() >= Service.FIRST_ID || !isPlain(in)) {
                    return false;
                }
            }
            return true;
        } catch (MalformedBytesException e) {
            // The state machine judges such a request, after the usual wait for the disks.
            return false;
        }
    }

    private boolean isPlain(ByteReader in) throws MalformedBytesException {
        RequestKind kind = RequestKind.read(in);
        if (kind == RequestKind.OF_LOCAL_SESSION) {
            in.skip(2 * Long.BYTES);
            kind = RequestKind.read(in);
        }
        if (kind != RequestKind.OPERATION && kind != RequestKind.BOUNDED_OPERATION) {
            return false;
        }
        in.skip(Integer.BYTES);
        int type = in.readInt();
        in.skip(2 * Long.BYTES);
        in.skip(in.readInt());
        Bytes body = in.readSized();
        return type == OpCode.SET_DATA || isPlain(RequestDecoder.write(type, body));
    }

    private boolean isPlain(Request request) {
        return switch (request) {
            case Request.Create create ->
                !create.mode().isEphemeral() && !create.mode().isSequential();
            case Request.Delete _, Request.TryDelete _ -> !isEphemeral(request.path());
            case Request.Multi multi -> multi.parts().stream().allMatch(this::isPlain);
            case Request.CreateIfMissing wanted -> isPlain(wanted.create());
            case Request.SetData _, Request.SetAcl _, Request.Check _, Request.CheckMissing _, Request.CheckStat _ ->
                true;
            case Request.DeleteRecursive _ -> false;
        };
    }

    /** A lock that came back would stay until the end of its session. */
    private boolean isEphemeral(Bytes path) {
        return state.tree().find(path, found) && found.isEphemeral();
    }
}
