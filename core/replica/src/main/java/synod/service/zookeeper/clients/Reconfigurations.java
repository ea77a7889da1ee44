package synod.service.zookeeper.clients;

import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.InvalidServersException;
import synod.replica.members.list.ServerList;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.ClientNote.AuditedCall.Result;
import synod.service.zookeeper.ReconfigRules;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.tree.Acl;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Reply;
import synod.wire.zookeeper.ClientRequest;

/**
 * Handles {@code reconfig}, with the checks in ZooKeeper's order. The connection takes no other request until the change
 * is complete, so the caller may stop the servers that have left when it has the reply.
 */
final class Reconfigurations {
    private final ReconfigRules rules;
    private final Tree tree;
    private final ServerContext server;
    private final ClientTable clients;
    private final Backpressure backpressure;
    private final SessionTouches touches;
    private final RequestRouter router;
    private final MemberChanges members;
    private final BiConsumer<ClientState, ArrayDeque<Bytes>> paused;
    private final Znode config = new Znode();

    /** The connection whose change is open, or null. */
    private @Nullable ClientState waiting;

    /** @param paused takes the frames that have arrived while a connection was waiting */
    Reconfigurations(
            ServerContext server,
            Connections connections,
            RequestRouter router,
            MemberChanges members,
            BiConsumer<ClientState, ArrayDeque<Bytes>> paused) {
        this.rules = server.settings.reconfig();
        this.tree = server.state.tree();
        this.server = server;
        this.clients = connections.clients();
        this.backpressure = connections.backpressure();
        this.touches = connections.touches();
        this.router = router;
        this.members = members;
        this.paused = paused;
    }

    /** Takes a request. */
    void take(ClientState connection, int xid, ClientRequest.Reconfig request) {
        ServerList wanted;
        try {
            wanted = check(request);
        } catch (InvalidServersException e) {
            audit(connection, request, Result.FAILURE);
            refuse(connection, xid, e.code(), String.valueOf(e.getMessage()));
            return;
        }
        if (wanted == null) {
            audit(connection, request, Result.FAILURE);
            refuse(connection, xid, refusal(request));
            return;
        }
        connection.state = ClientState.State.CHANGING_MEMBERS;
        connection.paused = new PendingRequests.Paused(null, xid, new ArrayDeque<>(0));
        backpressure.stop(connection);
        waiting = connection;
        boolean isAllowed = tree.find(Paths.CONFIG, config)
                && AccessControl.allows(config.acl(), Acl.WRITE, connection.identities());
        Consumer<MemberChanges.Outcome> then = outcome -> onOutcome(connection, xid, request, outcome);
        if (isAllowed) {
            members.beginWithQuorum(server.now, wanted, then);
        } else {
            // ZooKeeper checks permissions last, so the caller learns first whether the change is possible.
            members.check(server.now, wanted, then);
        }
    }

    /** Returns the wanted servers; null if {@link #refusal} has a reason against the request. */
    private @Nullable ServerList check(ClientRequest.Reconfig request) throws InvalidServersException {
        return refusal(request) != ErrorCode.OK ? null : rules.wanted(members.servers(), request);
    }

    private ErrorCode refusal(ClientRequest.Reconfig request) {
        if (!rules.isEnabled()) {
            return ErrorCode.RECONFIG_DISABLED;
        }
        if (rules.isStandaloneAllowed() && members.isAlone()) {
            return ErrorCode.UNIMPLEMENTED;
        }
        if (members.isBusy()) {
            return ErrorCode.RECONFIG_IN_PROGRESS;
        }
        boolean isCurrent = request.currentConfiguration() == -1
                || (tree.find(Paths.CONFIG, config) && config.mzxid() == request.currentConfiguration());
        return isCurrent ? ErrorCode.OK : ErrorCode.BAD_VERSION;
    }

    private void refuse(ClientState connection, int xid, ErrorCode code) {
        String reason = switch (code) {
            case RECONFIG_DISABLED -> "reconfigEnabled is false";
            case UNIMPLEMENTED -> "this server is standalone: set standaloneEnabled=false";
            case BAD_VERSION -> "the members have changed since the client has read them";
            case NO_AUTH -> "the client may not write /zookeeper/config";
            case NEW_CONFIG_NO_QUORUM -> "no quorum of the new voters is connected and has caught up";
            default -> "another change of the members is not complete";
        };
        refuse(connection, xid, code, reason);
    }

    private void refuse(ClientState connection, int xid, ErrorCode code, String reason) {
        server.held.note(new ClientNote.ReconfigRefused(code, reason));
        router.answerInOrder(connection, xid, new ClientRequest.Refused(Reply.Failed.of(code)));
    }

    private void onOutcome(
            ClientState connection, int xid, ClientRequest.Reconfig request, MemberChanges.Outcome outcome) {
        waiting = null;
        boolean isKnown = outcome != MemberChanges.Outcome.UNKNOWN;
        audit(connection, request, isKnown ? Result.of(outcome == MemberChanges.Outcome.DONE) : Result.INVOKED);
        PendingRequests.Paused earlier = connection.paused;
        if (earlier == null || connection.gone) {
            return;
        }
        connection.paused = null;
        connection.state = ClientState.State.OPEN;
        switch (outcome) {
            case DONE -> router.answerInOrder(connection, xid, request);
            case POSSIBLE -> refuse(connection, xid, ErrorCode.NO_AUTH);
            case IN_PROGRESS -> refuse(connection, xid, ErrorCode.RECONFIG_IN_PROGRESS);
            case CONFLICT ->
                refuse(
                        connection,
                        xid,
                        request.currentConfiguration() == -1 ? ErrorCode.RECONFIG_IN_PROGRESS : ErrorCode.BAD_VERSION);
            case NO_QUORUM -> refuse(connection, xid, ErrorCode.NEW_CONFIG_NO_QUORUM);
            // The members may still change. A lost connection tells the client that it does not know.
            case UNKNOWN -> clients.close(connection, CloseReason.NOT_SERVING);
        }
        paused.accept(connection, earlier.early());
    }

    private void audit(ClientState connection, ClientRequest.Reconfig request, Result result) {
        if (server.settings.rules().isAudited()) {
            server.held.note(ClientNote.AuditedCall.of(connection.session, connection.identities(), request, result));
        }
    }

    /** Keeps the session of the waiting client, whose pings are not read. */
    void onTick() {
        ClientState connection = waiting;
        if (connection != null && !connection.gone) {
            touches.renewAsHeard(connection);
        }
    }
}
