package synod.server.http;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.Freshness;
import synod.replica.Node;
import synod.server.config.AdminAccess;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;
import synod.server.process.Background;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.clients.SessionlessCaller;
import synod.service.zookeeper.tree.Tree;

/**
 * Authorization of HTTP commands. A caller logs in with the header {@code Authorization}: {@code Bearer} and a token, or a
 * ZooKeeper scheme and its credentials. A token has a role, and the super user is an administrator. Other identities count only
 * for {@link RouteRole#ROOT_OWNER}, because any client can make itself the owner of an open root. For the event loop only.
 */
// Ignore the future of a delayed check: the caller gets no answer if the loop ends.
@SuppressWarnings("FutureReturnValueIgnored")
public final class AdminCallers {
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int BUSY = 429;
    private static final int UNAVAILABLE = 503;
    private static final int DELAY_MILLIS = 1_000;
    private static final int MAX_DELAYED = 1_024;

    /** The values of the header {@code Host} that no name server controls. */
    private static final Pattern LITERAL_HOST = Pattern.compile("(localhost|[0-9.]*|\\[.*\\])(:[0-9]*)?");

    /** These arguments can hold a password or its hash, if only by mistake. */
    private static final Set<String> SECRET_ARGUMENTS = Set.of("acl", "author", "credentials", "from");

    /**
     * A protected command or a refusal.
     *
     * @param user the name of the caller; null if it is unknown
     * @param address the IP address of the caller
     * @param arguments the path of an allowed command and the arguments that its route declares, each as {@code name=value}, without secrets
     */
    public record Attempt(
            @Nullable String user, String address, String command, List<String> arguments, boolean isAllowed) {}

    /**
     * @param user the name for the audit log; null if it is unknown
     * @param isLocal true if the login does not depend on the replicated state
     */
    private record Decision(
            @Nullable AdminAnswer refusal, @Nullable String user, boolean isLocal) {
        Decision(@Nullable AdminAnswer refusal, @Nullable String user) {
            this(refusal, user, false);
        }
    }

    /**
     * The purpose of a request, beside its role.
     *
     * @param isPreview true if it only shows what another method would do
     * @param isForOutages true for diagnosis and recovery, which {@link StaleState} does not restrict
     * @param arguments the names of its arguments
     */
    record Purpose(boolean isPreview, boolean isForOutages, List<String> arguments) {}

    /** @param takesRootOwners true if all permissions on the root znode may replace the role */
    private record Need(AdminRole role, boolean takesRootOwners, Purpose purpose) {}

    private final ClientRules rules;
    private final AdminAccess access;
    private final NodeView node;
    private final Sockets sockets;
    private final AcceptedTokens tokens;
    private final ReplicatedTokens replicated;
    private final Background background;
    private final Consumer<Attempt> listener;
    private final AddressDelays delays = new AddressDelays();
    private int delayed;

    /** Creates the checks. */
    public AdminCallers(
            ClientRules rules,
            AdminAccess access,
            NodeView node,
            Sockets sockets,
            AcceptedTokens tokens,
            ReplicatedTokens replicated,
            Background background,
            Consumer<Attempt> listener) {
        this.rules = rules;
        this.access = access;
        this.node = node;
        this.sockets = sockets;
        this.tokens = tokens;
        this.replicated = replicated;
        this.background = background;
        this.listener = listener;
    }

    /**
     * Returns a handler that checks each caller first.
     *
     * @param reduced answers the callers of an open route who have no valid login; null if they get the full answer
     */
    AdminCommand.Handler protect(
            RouteRole role, Purpose purpose, AdminCommand.Handler handler, AdminCommand.@Nullable Handler reduced) {
        return switch (role) {
            case NONE -> handler;
            case OPEN -> access.isOpen() ? open(handler, reduced) : only(AdminRole.VIEWER, purpose, handler);
            case LOGIN -> only(AdminRole.VIEWER, purpose, handler);
            case MIRROR -> only(AdminRole.MIRROR, purpose, handler);
            case OPERATOR -> only(AdminRole.OPERATOR, purpose, handler);
            case ROOT_OWNER -> guarded(new Need(AdminRole.OPERATOR, true, purpose), handler);
            case ADMIN -> only(AdminRole.ADMIN, purpose, handler);
        };
    }

    private AdminCommand.Handler only(AdminRole needed, Purpose purpose, AdminCommand.Handler handler) {
        return guarded(new Need(needed, false, purpose), handler);
    }

    private AdminCommand.Handler guarded(Need needed, AdminCommand.Handler handler) {
        return (request, then) -> check(request, needed, then, handler);
    }

    private AdminCommand.Handler open(AdminCommand.Handler full, AdminCommand.@Nullable Handler reduced) {
        if (reduced == null) {
            return full;
        }
        Need viewer = new Need(AdminRole.VIEWER, false, new Purpose(false, true, List.of()));
        return (request, then) -> {
            if (request.authorization() == null) {
                reduced.handle(request, then);
            } else {
                check(
                        request,
                        viewer,
                        refusal -> reduced.handle(request, then),
                        (same, refusals) -> full.handle(request, then));
            }
        };
    }

    private void check(AdminRequest request, Need needed, Consumer<AdminAnswer> then, AdminCommand.Handler allowed) {
        if (request.authorization() != null && delays.isDelayed(request.address(), System.nanoTime())) {
            delay(then, () -> decide(request, needed, then, allowed));
        } else if (request.authorization() != null && tokens.entryOf(request.authorization()) == null) {
            // The token may be new.
            Runnable decision = () -> decide(request, needed, then, allowed);
            boolean isQueued = background.offer(() -> {
                tokens.file().reload();
                sockets.loop().execute(isToken(request) ? () -> replicated.catchUp(decision) : decision);
            });
            if (!isQueued) {
                then.accept(busy());
            }
        } else {
            decide(request, needed, then, allowed);
        }
    }

    private static boolean isToken(AdminRequest request) {
        return AdminTokens.secretOf(request.authorization()) != null;
    }

    private void delay(Consumer<AdminAnswer> then, Runnable check) {
        if (delayed == MAX_DELAYED) {
            then.accept(busy());
            return;
        }
        delayed++;
        Runnable later = () -> {
            delayed--;
            check.run();
        };
        sockets.loop().schedule(later, DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static AdminAnswer busy() {
        return new AdminAnswer(
                BUSY, Map.of("code", "busy"), "this server checks too many logins: try again in a moment");
    }

    private void decide(AdminRequest request, Need needed, Consumer<AdminAnswer> then, AdminCommand.Handler allowed) {
        Node replica = node.replica();
        replicated.refresh();
        if (isToken(request) ? replicated.isLoading() : replica == null && request.authorization() != null) {
            // The login may be right, or revoked. A 401 would end it in the console.
            then.accept(new AdminAnswer(
                    UNAVAILABLE, Map.of("code", "unavailable"), "this server loads its data: try again in a moment"));
            return;
        }
        StaleState state = StaleState.of(replica);
        boolean needsState = !needed.purpose.isForOutages;
        if (needsState && request.authorization() != null && state.freshness() == Freshness.CATCHING_UP) {
            // The state may also lack the token itself.
            then.accept(state.refusal());
            return;
        }
        Decision decision = decide(request, needed, replica);
        AdminAnswer refusal = decision.refusal;
        if (refusal != null && request.authorization() != null) {
            delays.onFailure(request.address(), System.nanoTime());
        } else if (refusal == null && needsState && !state.admits(decision.isLocal)) {
            refusal = state.refusal();
        }
        if (refusal != null || needed.role != AdminRole.VIEWER) {
            // The path after the prefix of an admin's route names its subject, such as a session.
            String subject = needed.role == AdminRole.ADMIN ? request.rest().substring(1) : "";
            String operation = (needed.purpose.isPreview ? "preview." : "admin.") + request.name() + subject;
            List<String> arguments = refusal == null ? auditedArguments(request, needed) : List.of();
            listener.accept(new Attempt(decision.user, request.address(), operation, arguments, refusal == null));
        }
        if (refusal == null) {
            allowed.handle(request, needsState ? state.marking(then) : then);
        } else {
            then.accept(refusal);
        }
    }

    private static List<String> auditedArguments(AdminRequest request, Need needed) {
        // The operation of an admin's route has the path already.
        boolean hasPath = needed.role != AdminRole.ADMIN && request.name().endsWith("/");
        Stream<String> declared = needed.purpose.arguments.stream()
                .filter(name -> request.arguments().containsKey(name) && !SECRET_ARGUMENTS.contains(name))
                .map(name -> name + "=" + request.arguments().get(name));
        return Stream.concat(Stream.ofNullable(hasPath ? "path=" + request.rest() : null), declared)
                .toList();
    }

    private Decision decide(AdminRequest request, Need needed, @Nullable Node replica) {
        String authorization = request.authorization();
        if (authorization == null || replica == null) {
            return new Decision(refused(request, UNAUTHORIZED, "Auth info is missing for the command"), null);
        }
        AdminTokens.Entry token = tokens.entryOf(authorization);
        if (token == null && needed.role == AdminRole.MIRROR) {
            token = tokens.restoredEntryOf(authorization);
        }
        if (token != null) {
            boolean isEnough = token.role().includes(needed.role);
            String error = "Not authorized: " + request.name() + " needs the role " + needed.role
                    + ", and the token of " + token.name() + " has the role " + token.role();
            return new Decision(
                    isEnough ? null : refused(request, FORBIDDEN, error), token.name(), tokens.isInFile(authorization));
        }
        String[] parts = AdminRequest.decoded(authorization).split(" ", -1);
        if (needed.takesRootOwners
                && parts[0].equals("ip")
                && !LITERAL_HOST
                        .matcher(request.headers().getOrDefault("host", ""))
                        .matches()) {
            // This scheme has no secret, and a foreign page can point its own name at this server (DNS rebinding).
            String error = "Not authorized: a login by address needs the IP address of this server in the URL, not a"
                    + " name. Or use a token (synod token)";
            return new Decision(refused(request, FORBIDDEN, error), request.address());
        }
        SessionlessCaller caller = SessionlessCaller.of(
                rules, bytes(request.address()), bytes(parts[0]), bytes(parts.length == 2 ? parts[1] : ""));
        if (parts.length > 2 || !caller.isKnown()) {
            return new Decision(refused(request, UNAUTHORIZED, "Not authenticated"), null);
        }
        String user = parts[0].equals("digest") ? userOf(parts[parts.length - 1]) : request.address();
        return new Decision(
                caller.isSuper() ? null : refusal(request, needed, caller, replica.tree()), user, caller.isSuper());
    }

    /** Returns the name before the colon. Text without a colon may be a password, and must not get into the log. */
    private static @Nullable String userOf(String credentials) {
        int colon = credentials.indexOf(':');
        return colon < 0 ? null : credentials.substring(0, colon);
    }

    /** Returns the refusal of an identity other than the super user; null if it may use the command. */
    private @Nullable AdminAnswer refusal(AdminRequest request, Need needed, SessionlessCaller caller, Tree tree) {
        String advice = "a token with the role " + needed.role + " (synod token) or the super user";
        if (!needed.takesRootOwners) {
            return refused(
                    request,
                    FORBIDDEN,
                    "Not authorized: " + request.name() + " needs " + advice + ". No ACL gives this right"
                            + superHint(request));
        }
        if (new SessionlessCaller(List.of(), false).ownsRoot(tree)) {
            return refused(
                    request,
                    FORBIDDEN,
                    "Not authorized: everyone has all permissions on the root znode, so this login proves nothing. Use a"
                            + " token (synod token) or the super user" + superHint(request));
        }
        if (!new SessionlessCaller(caller.identities(), false).ownsRoot(tree)) {
            return refused(request, FORBIDDEN, "Not authorized");
        }
        String setting = access.againstRootOwners();
        return setting == null
                ? null
                : refused(
                        request,
                        FORBIDDEN,
                        "Not authorized: with " + setting + ", " + request.name() + " needs " + advice);
    }

    /** Any password is a valid digest login, so a wrong one of the super user looks like a lack of rights. */
    private static String superHint(AdminRequest request) {
        String login = request.authorization();
        return login != null && login.startsWith("digest ")
                ? ". If this login is the super user, its password does not match"
                        + " DigestAuthenticationProvider.superDigest of this server"
                : "";
    }

    /** Returns an error with the name that the caller used, as ZooKeeper does for these commands only. */
    private static AdminAnswer refused(AdminRequest request, int status, String error) {
        return new AdminAnswer(status, Map.of("command", request.name()), error);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
