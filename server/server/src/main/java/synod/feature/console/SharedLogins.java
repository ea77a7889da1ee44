package synod.feature.console;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.http.AcceptedTokens;
import synod.server.http.AdminTokens;
import synod.server.http.ReplicatedTokens;
import synod.server.loop.NodeView;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.TokenCommand;
import synod.service.tokens.state.TokenHash;
import synod.service.tokens.state.TokenResult;
import synod.service.tokens.state.TokenTable;

/**
 * Replicates the tokens of the login links that this server has redeemed, so that the console can ask the other servers. A login that
 * began without a quorum is replicated later. For the event loop, unless a method names another thread.
 */
// Ignore the future of the timeout: the caller gets no answer if the loop ends.
@SuppressWarnings("FutureReturnValueIgnored")
final class SharedLogins {
    private static final Logger log = LoggerFactory.getLogger("admin");

    /** A login waits at most this long for its replication, because it must also work while the quorum is being lost. */
    private static final long PATIENCE_MILLIS = 2_000;

    private final NodeView node;
    private final ScheduledExecutorService loop;
    private final AcceptedTokens tokens;
    private final ReplicatedTokens replicated;

    /** The end of each login, in monotonic nanoseconds. The token file has one entry for each. */
    private final Map<AdminTokens.Entry, Long> logins = new HashMap<>();

    private int waiting;

    SharedLogins(NodeView node, ScheduledExecutorService loop, AcceptedTokens tokens, ReplicatedTokens replicated) {
        this.node = node;
        this.loop = loop;
        this.tokens = tokens;
        this.replicated = replicated;
    }

    /** Replicates the token of a redeemed link, and then runs an action on the event loop. For the thread that reads the token file. */
    void share(String authorization, Runnable then) {
        tokens.file().reload();
        AdminTokens.Entry token = tokens.file().entryOf(authorization);
        loop.execute(() -> {
            if (token == null) {
                then.run();
                return;
            }
            logins.put(token, System.nanoTime() + TimeUnit.SECONDS.toNanos(BrowserLogins.LIFETIME_SECONDS));
            var timeout = loop.schedule(then, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
            begin(token, () -> {
                if (timeout.cancel(false)) {
                    then.run();
                }
            });
        });
    }

    /** Makes the replicated logins of this server agree with its present ones. Call it regularly. */
    void reconcile() {
        long now = System.nanoTime();
        logins.entrySet()
                .removeIf(login -> now - login.getValue() >= 0
                        || !tokens.file().tokens().entries().contains(login.getKey())
                        || tokens.isRevoked(login.getKey()));
        if (waiting > 0 || !node.isServing() || !replicated.isAvailable()) {
            return;
        }
        List<TokenHash> ended = new ArrayList<>();
        for (StoredToken stored : replicated.entries()) {
            if (stored.isLoginOf(node.self().value())) {
                ended.add(stored.token());
            }
        }
        for (AdminTokens.Entry token : List.copyOf(logins.keySet())) {
            if (!ended.remove(token.stored())) {
                begin(token, () -> {});
            }
        }
        for (TokenHash token : ended) {
            waiting++;
            replicated.submit(new TokenCommand.EndLogin(token), result -> waiting--);
        }
    }

    private void begin(AdminTokens.Entry token, Runnable then) {
        long leftNanos = logins.getOrDefault(token, 0L) - System.nanoTime();
        TokenCommand command = new TokenCommand.BeginLogin(
                token.stored(), node.self().value(), (int) TimeUnit.NANOSECONDS.toMillis(leftNanos));
        waiting++;
        replicated.submit(command, result -> {
            waiting--;
            if (result == TokenResult.FULL) {
                logins.remove(token);
                log.warn(
                        "only this server accepts the login of {}, because the ensemble has its maximum of {} tokens and"
                                + " revocations. Make room with synod token forget",
                        token.name(),
                        TokenTable.MAX_ENTRIES);
            }
            then.run();
        });
    }
}
