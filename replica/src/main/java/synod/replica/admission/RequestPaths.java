package synod.replica.admission;

import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.zookeeper.ClientView;
import synod.tree.Request;
import synod.tree.Tree;
import synod.tree.Watches;
import synod.tree.Znode;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestDecoder;
import synod.wire.zookeeper.RequestHeader;

/** Finds the lane and the paths of a request that waits. */
final class RequestPaths {
    private static final int MANY_CHILDREN = 256;
    private static final int NAMES_PER_UNIT = 64;

    /** The length from which a request for many znodes is a bulk request. */
    private static final int LONG_BYTES = 32 << 10;

    private static final int PATH_AT = RequestHeader.LENGTH + Integer.BYTES;

    private static final RequestDecoder READS = new RequestDecoder(false);

    private final Tree tree;
    private final Watches watches;
    private final Znode znode = new Znode();

    RequestPaths(Tree tree, Watches watches) {
        this.watches = watches;
        this.tree = tree;
    }

    /** Sets the lane and the cost of the first request of a client. */
    void classify(HeldClient client, Bytes frame, boolean isPrivileged) {
        int type = RequestCost.type(frame);
        client.units = RequestCost.of(frame);
        client.lane = isPrivileged ? Lane.VITAL : lane(client.view, type, frame);
        if (OpCode.isWrite(type) && type != OpCode.MULTI && type != OpCode.SET_ACL && !watches.isEmpty()) {
            client.units += watches.dataWatchers(path(frame)) / RequestCost.EVENTS_PER_UNIT;
        }
        boolean isList = type == OpCode.GET_CHILDREN || type == OpCode.GET_CHILDREN2;
        if (isList && tree.find(path(frame), znode)) {
            client.units += znode.numChildren() / NAMES_PER_UNIT;
            client.lane = znode.numChildren() > MANY_CHILDREN && !isPrivileged ? Lane.BULK : client.lane;
        }
    }

    private Lane lane(ClientView client, int type, Bytes frame) {
        if (isVital(type) || (type == OpCode.DELETE && owns(client, path(frame)))) {
            return Lane.VITAL;
        }
        if (OpCode.isWrite(type) || type == OpCode.SYNC || type == OpCode.RECONFIG) {
            return Lane.WRITE;
        }
        return switch (type) {
            case OpCode.GET_EPHEMERALS -> Lane.BULK;
            case OpCode.MULTI_READ, OpCode.SET_WATCHES, OpCode.SET_WATCHES2 ->
                frame.length() > LONG_BYTES ? Lane.BULK : Lane.READ;
            default -> Lane.READ;
        };
    }

    /** Returns true for requests that keep or end a session. */
    static boolean isVital(int type) {
        return type == OpCode.PING || type == OpCode.CLOSE_SESSION || type == OpCode.AUTH || type == OpCode.SASL;
    }

    private boolean owns(ClientView client, Bytes path) {
        return client.session() != 0 && tree.find(path, znode) && znode.ephemeralOwner() == client.session();
    }

    /** Returns the path at the start of a request; the root if there is none. */
    private static Bytes path(Bytes frame) {
        if (frame.length() < PATH_AT) {
            return Bytes.EMPTY;
        }
        int length = (frame.at(PATH_AT - 4) & 0xff) << 24
                | (frame.at(PATH_AT - 3) & 0xff) << 16
                | (frame.at(PATH_AT - 2) & 0xff) << 8
                | (frame.at(PATH_AT - 1) & 0xff);
        return length < 0 || length > frame.length() - PATH_AT ? Bytes.EMPTY : frame.slice(PATH_AT, length);
    }

    /** Calls {@code visitor} with each path of a request. */
    static void forEach(Bytes frame, Consumer<Bytes> visitor) {
        int type = RequestCost.type(frame);
        if (type != OpCode.MULTI && type != OpCode.MULTI_READ) {
            visitor.accept(path(frame));
            return;
        }
        try {
            if (type == OpCode.MULTI_READ) {
                if (READS.decode(type, RequestHeader.body(frame)) instanceof ClientRequest.MultiRead multi) {
                    multi.reads().forEach(read -> visitor.accept(read.path()));
                }
            } else if (RequestDecoder.write(type, RequestHeader.body(frame)) instanceof Request.Multi multi) {
                multi.parts().forEach(part -> visitor.accept(path(part)));
            }
        } catch (MalformedBytesException e) {
            // The service refuses the request in its turn.
            visitor.accept(Bytes.EMPTY);
        }
    }

    private static Bytes path(Request part) {
        return switch (part.kind()) {
            case CREATE -> ((Request.Create) part).path();
            case DELETE -> ((Request.Delete) part).path();
            case SET_DATA -> ((Request.SetData) part).path();
            case SET_ACL -> ((Request.SetAcl) part).path();
            case CHECK -> ((Request.Check) part).path();
            case MULTI -> Bytes.EMPTY;
        };
    }
}
