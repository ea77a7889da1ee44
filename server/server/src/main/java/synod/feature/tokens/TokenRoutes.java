package synod.feature.tokens;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.AdminPort;
import synod.feature.FeatureContext;
import synod.server.api.ApiCall;
import synod.server.api.ApiCalls;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.http.AcceptedTokens;
import synod.server.http.AdminCommand;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.ReplicatedTokens;
import synod.server.loop.NodeView;
import synod.server.process.Background;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.TokenCommand;
import synod.service.tokens.state.TokenHash;
import synod.service.tokens.state.TokenResult;
import synod.service.tokens.state.TokenTable;

/** Lists and changes the replicated tokens. Only the answer to an issue has a secret, and none has a hash. For the event loop only. */
final class TokenRoutes {
    private static final Logger log = LoggerFactory.getLogger("admin");

    private final FeatureContext context;
    private final NodeView node;
    private final Background background;
    private final ApiCalls api;
    private final AcceptedTokens tokens;
    private final ReplicatedTokens replicated;

    TokenRoutes(FeatureContext context, AdminPort port) {
        this.context = context;
        this.node = context.node();
        this.background = context.background();
        this.api = port.api();
        this.tokens = port.tokens();
        this.replicated = port.replicatedTokens();
    }

    void list(ApiCall call) {
        if (!call.request().rest().equals("/")
                || !List.of("GET", "HEAD").contains(call.request().method())) {
            throw new IllegalArgumentException("a change of a token needs the method POST");
        }
        withRecentTokens(call, () -> {
            List<JsonObject> all = new ArrayList<>();
            long now = System.currentTimeMillis();
            for (StoredToken stored : replicated.entries()) {
                boolean isLogin = stored.kind() == StoredToken.Kind.LOGIN;
                if (now < stored.untilMillis()) {
                    all.add(JsonObject.of("name", stored.token().name())
                            .with("role", stored.token().role())
                            .with("kind", JsonObject.word(stored.kind()))
                            .with("sinceMillis", stored.sinceMillis())
                            .with("untilMillis", isLogin ? Long.valueOf(stored.untilMillis()) : null));
                }
            }
            List<JsonObject> file = tokens.file().tokens().lines().stream()
                    .map(entry -> JsonObject.of("name", entry.name())
                            .with("role", entry.role().toString())
                            .with("isRevoked", tokens.isRevoked(entry))
                            .with("mayBeRevoked", tokens.mayBeRevoked(entry)))
                    .toList();
            call.answer(ofServer()
                    .with("isServing", node.isServing())
                    .with("limit", TokenTable.MAX_ENTRIES)
                    .with("tokens", all)
                    .with("file", file));
        });
    }

    /** Returns the handler of POST. Only a revocation depends on the server, and a member would not get the body of an issue. */
    AdminCommand.Handler changes() {
        AdminCommand.Handler revoke = api.ofMember(this::revoke);
        AdminCommand.Handler other = api.handler(call -> {
            if (call.request().rest().endsWith("/issue")) {
                issue(call);
            } else if (call.request().rest().endsWith("/forget")) {
                forget(call);
            } else {
                throw new IllegalArgumentException("the path must end with NAME/issue, NAME/revoke or NAME/forget");
            }
        });
        return (request, then) -> (request.rest().endsWith("/revoke") ? revoke : other).handle(request, then);
    }

    private static String nameOf(ApiCall call) {
        String rest = call.request().rest();
        return AdminTokens.checkedName(rest.substring(1, Math.max(1, rest.lastIndexOf('/'))));
    }

    private void issue(ApiCall call) {
        String name = nameOf(call);
        if (name.endsWith(AdminTokens.LOGIN_SUFFIX)) {
            throw new IllegalArgumentException(
                    "only synod login creates names that end with " + AdminTokens.LOGIN_SUFFIX);
        }
        AdminRole role = AdminRole.of(call.arguments().text("role"));
        if (role == null) {
            throw new IllegalArgumentException("role must be one of " + Arrays.toString(AdminRole.values()));
        }
        String given = new String(call.request().body().toArray(), StandardCharsets.UTF_8).strip();
        String secret = given.isEmpty() ? AdminTokens.newSecret() : AdminTokens.checkedSecret(given);
        withRecentTokens(call, () -> {
            requireUnused(name, secret);
            // With a random salt, a repeated issue of one secret would revoke that secret.
            String salt = AdminTokens.hash(
                    Long.toHexString(api.work().node().cluster().id()), name);
            TokenHash token = new TokenHash(name, role.toString(), salt, AdminTokens.hash(salt, secret));
            AdminTokens.Entry inFile = tokens.file().entryOf("Bearer " + secret);
            submit(
                    call,
                    new TokenCommand.Issue(token),
                    name,
                    "issued",
                    answer -> call.answer(answer.with("role", token.role())
                            .with("nameInFile", inFile == null ? null : inFile.name())
                            .with("token", given.isEmpty() ? secret : null)));
        });
    }

    private void requireUnused(String name, String secret) {
        if (tokens.file().tokens().revokes(secret)) {
            throw revoked();
        }
        for (StoredToken stored : replicated.entries()) {
            if (AdminTokens.matches(stored.token(), secret)) {
                if (stored.isRevoked()) {
                    throw revoked();
                }
                if (!stored.isRestored() && !stored.token().name().equals(name)) {
                    throw new ApiException(
                            ApiException.CONFLICT,
                            "in_use",
                            "the token of " + stored.token().name() + " has this secret: choose another one");
                }
            }
        }
    }

    private void revoke(ApiCall call) {
        String name = nameOf(call);
        withRecentTokens(call, () -> {
            List<TokenHash> inFile = tokens.file().tokens().entries().stream()
                    .filter(entry -> entry.name().equals(name))
                    .map(AdminTokens.Entry::stored)
                    .toList();
            if (inFile.size() > AdminTokens.MAX_WITH_ONE_NAME) {
                throw new IllegalArgumentException(
                        "the token file of this server has more than " + AdminTokens.MAX_WITH_ONE_NAME + " lines for "
                                + name + ": remove them with synod token delete");
            }
            submit(
                    call,
                    new TokenCommand.Revoke(name, inFile),
                    name,
                    "revoked",
                    answer -> markInFile(call, answer.with("isInFile", !inFile.isEmpty())));
        });
    }

    /** Answers a revocation when the file has it too, because a restore keeps the file. */
    private void markInFile(ApiCall call, JsonObject answer) {
        boolean isQueued = background.offer(() -> {
            boolean isMarked = tokens.reloadFile();
            context.loop().execute(() -> call.answer(answer.with("isFileReadOnly", !isMarked)));
        });
        if (!isQueued) {
            throw ApiException.unavailable(
                    "the token is revoked, but this server is too busy to record that in its file: repeat the command");
        }
    }

    private void forget(ApiCall call) {
        String name = nameOf(call);
        submit(call, new TokenCommand.Forget(name), name, "no longer listed as revoked", call::answer);
    }

    /** Reads the file again and catches up with the log, because the last change may be a moment old. */
    private void withRecentTokens(ApiCall call, Runnable then) {
        boolean isQueued = background.offer(() -> {
            tokens.file().reload();
            context.loop().execute(() -> replicated.catchUp(() -> ApiCall.attempt(call.then(), then)));
        });
        if (!isQueued) {
            throw ApiException.unavailable("this server is busy: try again in a moment");
        }
    }

    private JsonObject ofServer() {
        return JsonObject.of("server", node.self().value())
                .with(
                        "members",
                        node.servers().servers().stream()
                                .map(line -> line.id().value())
                                .toList());
    }

    private void submit(ApiCall call, TokenCommand command, String name, String effect, Consumer<JsonObject> then) {
        replicated.submit(
                command,
                result -> ApiCall.attempt(call.then(), () -> {
                    requireDone(result, command, name);
                    log.info(
                            "the token of {} is {}, at the request of {} from {}",
                            name,
                            effect,
                            Objects.requireNonNullElse(call.caller().name(), "the super user"),
                            call.request().address());
                    then.accept(ofServer().with("name", name));
                }));
    }

    private static void requireDone(TokenResult result, TokenCommand command, String name) {
        boolean isRevocation = command instanceof TokenCommand.Revoke;
        switch (result) {
            case DONE -> {}
            case NOT_FOUND ->
                throw new ApiException(
                        ApiException.NOT_FOUND,
                        "no_token",
                        isRevocation
                                ? "neither the ensemble nor the file of this server has a token of " + name
                                : "the ensemble has no revocation for " + name);
            case REVOKED -> throw revoked();
            case FULL ->
                throw new ApiException(
                        ApiException.CONFLICT,
                        "full",
                        (isRevocation ? "the token in the file of this server stays valid, because " : "")
                                + "the ensemble has its maximum of " + TokenTable.MAX_ENTRIES
                                + " tokens and revocations: make room with synod token forget");
            case UNAVAILABLE ->
                throw ApiException.unavailable(
                        "nothing was changed, because this server has no quorum or is busy: ask"
                                + " another one. During an outage, synod token create and delete change the file of one server");
            case UNKNOWN ->
                throw ApiException.unavailable(
                        "the leader has not confirmed the command. It may still take effect: repeat it");
        }
    }

    private static ApiException revoked() {
        return new ApiException(ApiException.CONFLICT, "revoked", "this secret is revoked: choose a new one");
    }
}
