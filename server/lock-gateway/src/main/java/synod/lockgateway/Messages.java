package synod.lockgateway;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.locks.v1.Access;
import synod.locks.v1.ClientState;
import synod.locks.v1.CreateRequest;
import synod.locks.v1.Event;
import synod.locks.v1.ListLocksReply;
import synod.locks.v1.ListReply;
import synod.locks.v1.LockState;
import synod.locks.v1.Mode;
import synod.locks.v1.Node;
import synod.locks.v1.ReadReply;
import synod.locks.v1.Request;
import synod.locks.v1.Usage;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.PrincipalUsage;
import synod.service.locks.state.AclNames;
import synod.service.locks.state.Lifetime;
import synod.service.locks.state.LockHold;
import synod.service.locks.state.LockNode;

/** Translates the types of the lock service to protobuf messages, and back. */
final class Messages {
    private static final long MILLISECOND = 1_000_000L;

    private Messages() {}

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static Bytes bytes(ByteString string) {
        return Bytes.wrap(string.toByteArray());
    }

    static String text(Bytes bytes) {
        return new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.UTF_8);
    }

    static ByteString string(Bytes bytes) {
        return ByteString.copyFrom(bytes.array(), bytes.offset(), bytes.length());
    }

    /** An unknown mode of a newer client means the stricter one. */
    static LockHold.Mode mode(Mode mode) {
        return mode == Mode.SHARED ? LockHold.Mode.SHARED : LockHold.Mode.EXCLUSIVE;
    }

    static AclNames access(Access access) {
        return new AclNames(bytes(access.getRead()), bytes(access.getWrite()), bytes(access.getChange()));
    }

    static List<Event> events(List<LockReply.Event> events) {
        List<Event> result = new ArrayList<>(events.size());
        for (LockReply.Event event : events) {
            Event.Kind kind = switch (event.kind()) {
                case FAILED_OVER -> Event.Kind.FAILED_OVER;
                case INVALIDATED -> Event.Kind.INVALIDATED;
                case CHANGED -> Event.Kind.CHANGED;
            };
            result.add(Event.newBuilder()
                    .setNumber(event.number())
                    .setKind(kind)
                    .setPath(text(event.path()))
                    .build());
        }
        return result;
    }

    private static Node node(LockNode node, int contentLength) {
        AclNames acl = node.acl();
        return Node.newBuilder()
                .setPath(text(node.path()))
                .setInstance(node.instance())
                .setIsDirectory(node.isDirectory())
                .setIsEphemeral(node.isEphemeral())
                .setForLock(node.lifetime() == Lifetime.FOR_LOCK)
                .setContentGeneration(node.contentGeneration())
                .setContentLength(contentLength)
                .setChecksum(node.checksum())
                .setChildren(node.children())
                .setAccess(Access.newBuilder()
                        .setRead(text(acl.read()))
                        .setWrite(text(acl.write()))
                        .setChange(text(acl.change())))
                .setAccessGeneration(node.aclGeneration())
                .build();
    }

    static ReadReply read(LockReply.NodeState state) {
        ReadReply.Builder reply = ReadReply.newBuilder().setMayCache(state.mayCache());
        LockNode node = state.node();
        return node == null
                ? reply.build()
                : reply.setNode(node(node, state.contentLength()))
                        .setContent(string(node.content()))
                        .build();
    }

    static ListReply list(LockReply.Children children) {
        ListReply.Builder reply = ListReply.newBuilder().setMayCache(children.mayCache());
        for (LockReply.Child child : children.nodes()) {
            reply.addNodes(node(child.node(), child.contentLength()));
        }
        return reply.build();
    }

    static ListLocksReply locks(LockReply.Locks locks) {
        ListLocksReply.Builder reply = ListLocksReply.newBuilder().setNext(locks.next());
        for (LockNode node : locks.nodes()) {
            reply.addLocks(LockState.newBuilder()
                    .setPath(text(node.path()))
                    .setInstance(node.instance())
                    .setGeneration(node.lock().generation())
                    .addAllHolders(requests(node.lock().holds()))
                    .addAllQueue(requests(node.lock().waiters())));
        }
        for (LockReply.SessionState session : locks.sessions()) {
            reply.addClients(ClientState.newBuilder()
                    .setSession(session.id())
                    .setLabel(text(session.label()))
                    .addAllPrincipals(session.principals().stream()
                            .map(Messages::principal)
                            .toList())
                    .setLeaseMillis(Math.max(0, session.leaseNanos() / MILLISECOND)));
        }
        return reply.build();
    }

    static Usage usage(PrincipalUsage usage) {
        return Usage.newBuilder()
                .setPrincipal(principal(usage.principal()))
                .setSessions(usage.sessions())
                .setNodes(usage.nodes())
                .setBytes(usage.bytes())
                .setLocks(usage.locks())
                .setCached(usage.cached())
                .setObserved(usage.observed())
                .build();
    }

    private static List<Request> requests(List<LockHold> holds) {
        return holds.stream()
                .map(hold -> Request.newBuilder()
                        .setSession(hold.session())
                        .setHandle(hold.handle())
                        .setMode(hold.mode() == LockHold.Mode.SHARED ? Mode.SHARED : Mode.EXCLUSIVE)
                        .setLockDelayMillis(hold.delayMillis())
                        .setIsDelayed(hold.isDelayed())
                        .setSinceMillis(hold.sinceMillis())
                        .build())
                .toList();
    }

    /** Returns an identity for other clients, without the hash of a password. */
    private static String principal(Bytes identity) {
        String text = text(identity);
        return text.startsWith("digest:") ? text.substring(0, text.lastIndexOf(':')) : text;
    }

    static Lifetime lifetime(CreateRequest request) {
        if (request.getIsEphemeral()) {
            return Lifetime.EPHEMERAL;
        }
        return request.getForLock() ? Lifetime.FOR_LOCK : Lifetime.PERMANENT;
    }
}
