package synod.feature.mirror;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.server.http.AcceptedTokens;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminArguments;
import synod.server.http.AdminRequest;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.HiddenPaths;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.MirrorInputs;
import synod.server.loop.NodeView;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorTasks;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.clients.SessionlessCaller;
import synod.tree.Identity;
import synod.tree.Paths;

/** The HTTP routes of log shipping: the link of a mirror, the change stream, and the commands for operators. */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class MirrorRoutes {
    /** The path at which a source accepts links. */
    static final String LINK = "/mirror";

    /** A header of the answer that opens a link. Sources of release 0.4 lack it. */
    static final String SENDS_LOCK_FILES = "Synod-Sends-Lock-Files";

    static final String UNAVAILABLE =
            "this server still loads its data, or its ensemble uses ZAB, which has no log shipping";

    /** The maximum length of a message from a mirror. It has only paths and positions. */
    private static final int MAX_REQUEST_BYTES = 4 << 20;

    private static final int LOGIN_CHECK_SECONDS = 2;

    /** This is below the limit of the HTTP server for lasting connections, so that readers cannot keep out mirrors. */
    private static final int MAX_READERS = 64;

    private final MirrorHost host;
    private final NodeView node;
    private final ScheduledExecutorService loop;
    private final AcceptedTokens tokens;
    private final ClientRules rules;
    private final LongSupplier purgedZxid;
    private final Semaphore readers = new Semaphore(MAX_READERS);

    /**
     * @param loop the event loop of the node
     * @param purgedZxid supplies the zxid up to which only mirrors may get the values in the change log
     */
    MirrorRoutes(
            MirrorHost host,
            NodeView node,
            ScheduledExecutorService loop,
            AcceptedTokens tokens,
            ClientRules rules,
            LongSupplier purgedZxid) {
        this.host = host;
        this.node = node;
        this.loop = loop;
        this.tokens = tokens;
        this.rules = rules;
        this.purgedZxid = purgedZxid;
    }

    /** Returns all routes. Each one answers also while clients are not served. */
    List<Route> all(HiddenPaths hidden) {
        List<Route> all = new ArrayList<>(
                new MirrorCommands(this::inputs, loop, purgedZxid, host::sourceSendsLockFiles).all(hidden));
        all.add(Route.of(
                LINK,
                RouteRole.MIRROR,
                "Opens the WebSocket of a mirror",
                (request, then) -> then.accept(link(request))));
        all.add(Route.of(
                "/changes path=/app from=now format=jsonl values=true",
                RouteRole.LOGIN,
                "Streams the changes of a subtree",
                (request, then) -> then.accept(changes(request))));
        return all.stream().map(Route::always).toList();
    }

    /** Returns the answer to a caller who asks for a link or a stream while there is no log shipping. */
    static AdminAnswer unavailable() {
        return new AdminAnswer(HttpResponseStatus.SERVICE_UNAVAILABLE.code(), Map.of(), UNAVAILABLE);
    }

    /** Returns the way to the replica; null if there is none. For the event loop only. */
    private @Nullable MirrorInputs inputs() {
        return node.replica() == null ? null : host.inputs();
    }

    private interface Opening {
        void open(HttpRequest request, Channel channel, MirrorInputs inputs);
    }

    /** Returns an answer that keeps the connection, until the caller's token is deleted or revoked. */
    private AdminAnswer connection(BooleanSupplier isAllowed, Opening opening) {
        MirrorInputs inputs = inputs();
        if (inputs == null) {
            return unavailable();
        }
        return AdminAnswer.ofConnection((http, channel) -> {
            ScheduledFuture<?> check = channel.eventLoop()
                    .scheduleAtFixedRate(
                            () -> {
                                if (!isAllowed.getAsBoolean()) {
                                    channel.close();
                                }
                            },
                            LOGIN_CHECK_SECONDS,
                            LOGIN_CHECK_SECONDS,
                            TimeUnit.SECONDS);
            channel.closeFuture().addListener(closed -> check.cancel(false));
            opening.open(http, channel, inputs);
        });
    }

    private AdminAnswer link(AdminRequest request) {
        String login = request.authorization();
        return tokens.isInvalidToken(login)
                ? connection(
                        () -> tokens.restoredEntryOf(login) != null,
                        (http, channel, inputs) -> acceptLink(http, channel, inputs, MirrorTasks::acceptForFencing))
                : connection(
                        tokens.whileValid(login),
                        (http, channel, inputs) -> acceptLink(http, channel, inputs, MirrorTasks::accept));
    }

    private void acceptLink(
            HttpRequest http,
            Channel channel,
            MirrorInputs inputs,
            BiFunction<MirrorTasks, MirrorLink, MirrorLink> accept) {
        FullHttpRequest request = new DefaultFullHttpRequest(http.protocolVersion(), http.method(), http.uri());
        request.headers().set(http.headers());
        try {
            new WebSocketServerHandshaker13(LINK, null, false, MAX_REQUEST_BYTES)
                    .handshake(
                            channel,
                            request,
                            new DefaultHttpHeaders().set(SENDS_LOCK_FILES, "true"),
                            channel.newPromise());
        } catch (WebSocketHandshakeException e) {
            ChangeWriter.refuse(
                    channel,
                    HttpResponseStatus.BAD_REQUEST,
                    Map.of("error", "this endpoint is a WebSocket for mirrors. Other readers use /changes"));
            return;
        }
        // Inputs run in order, so the dump task exists before the first message arrives.
        LinkRelay dump = new LinkRelay(Runnable::run);
        LinkChannel mirror = new LinkChannel(channel, inputs, dump, MAX_REQUEST_BYTES);
        inputs.take(
                replica -> dump.connect(accept.apply(replica.mirrors(), LinkRelay.to(channel.eventLoop(), mirror))));
    }

    private AdminAnswer changes(AdminRequest request) {
        return connection(tokens.whileValid(request.authorization()), (http, channel, inputs) -> {
            try {
                ChangeQuery query = ChangeQuery.of(
                        new AdminArguments(request.arguments()), http.headers().get("Last-Event-ID"));
                List<Identity> reader = reader(request, http.headers().get("Synod-Login"));
                if (reader != null && !hasRequiredScheme(reader)) {
                    ChangeWriter.refuse(
                            channel,
                            HttpResponseStatus.FORBIDDEN,
                            Map.of(
                                    "error",
                                    "clients of this server must log in with one of "
                                            + rules.requiredSchemes().stream()
                                                    .map(Paths::text)
                                                    .toList()
                                            + ". Use a token with the role mirror, or the header Synod-Login for digest"));
                } else if (readers.tryAcquire()) {
                    channel.closeFuture().addListener(closed -> readers.release());
                    new ChangeStream(
                                    query,
                                    rules.skipAcl() ? null : reader,
                                    channel,
                                    inputs,
                                    host.spareMemory(),
                                    purgedZxid)
                            .start();
                } else {
                    ChangeWriter.refuse(
                            channel,
                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                            Map.of("error", "this server has " + MAX_READERS + " readers of changes: use another one"));
                }
            } catch (IllegalArgumentException e) {
                ChangeWriter.refuse(
                        channel, HttpResponseStatus.BAD_REQUEST, Map.of("error", String.valueOf(e.getMessage())));
            }
        });
    }

    /** If the client port demands a login, an open access list does not mean that everyone may read. */
    private boolean hasRequiredScheme(List<Identity> reader) {
        return rules.requiredSchemes().isEmpty()
                || new SessionlessCaller(reader, false).isSuper()
                || reader.stream().map(Identity::scheme).anyMatch(rules.requiredSchemes()::contains);
    }

    /** Returns the identities whose permissions apply to a change stream; null if the caller may read everything. */
    private @Nullable List<Identity> reader(AdminRequest request, @Nullable String login) {
        AdminTokens.Entry token = tokens.entryOf(request.authorization());
        if (token != null && token.role().includes(AdminRole.MIRROR)) {
            return null;
        }
        String proof = token == null ? request.authorization() : login;
        List<Identity> identities = new ArrayList<>(identities(request, "ip", ""));
        if (proof != null) {
            String[] parts = proof.split(" ", 2);
            List<Identity> proved = identities(request, parts[0], parts[parts.length - 1]);
            if (proved.isEmpty()) {
                throw new IllegalArgumentException("the header Synod-Login must look like \"digest user:password\"");
            }
            identities.addAll(proved);
        }
        return identities;
    }

    private List<Identity> identities(AdminRequest request, String scheme, String credentials) {
        return SessionlessCaller.of(
                        rules,
                        Paths.of(request.address()),
                        Paths.of(scheme),
                        Paths.of(AdminRequest.decoded(credentials)))
                .identities();
    }
}
