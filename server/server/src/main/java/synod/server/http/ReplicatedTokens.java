package synod.server.http;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.replica.Capability;
import synod.replica.Node;
import synod.server.loop.NodeView;
import synod.service.tokens.TokenRequests;
import synod.service.tokens.TokenService;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.TokenCommand;
import synod.service.tokens.state.TokenResult;

/** This server's access to the token service. For the event loop, unless a method names other threads. */
public final class ReplicatedTokens {
    private static final long COMMAND_MILLIS = 10_000;

    /** A caller with a wrong token waits this long if the leader is silent. */
    private static final long READ_MILLIS = 1_000;

    private final NodeView node;
    private final ScheduledExecutorService loop;
    private volatile List<StoredToken> entries = List.of();

    public ReplicatedTokens(NodeView node, ScheduledExecutorService loop) {
        this.node = node;
        this.loop = loop;
    }

    /** Keeps {@link #entries} recent from now on. Any thread may call it. */
    public void start() {
        node.follow(0, this::version, this::refresh);
    }

    /** Returns the entries that this server last knew. Any thread may call it. */
    public List<StoredToken> entries() {
        return entries;
    }

    /** Returns true if the protocol has the token service. */
    public boolean isAvailable() {
        return requests() != null;
    }

    /** Returns true while the state may lack revocations that this server has on its disk. */
    boolean isLoading() {
        return node.replica() == null || node.isReplaying();
    }

    /** Makes {@link #entries} agree with the applied state. While the server loads a state, the earlier entries stay. */
    void refresh() {
        if (!isLoading()) {
            TokenRequests requests = requests();
            entries = requests == null ? List.of() : requests.entries();
        }
    }

    private long version() {
        Node replica = node.replica();
        if (replica == null || node.isReplaying()) {
            return 0;
        }
        TokenRequests requests = requests();
        // A new server learns its cluster id without a command.
        return ((long) System.identityHashCode(replica) << Integer.SIZE)
                + replica.ensembleId()
                + (requests == null ? 0 : requests.applied());
    }

    private @Nullable TokenRequests requests() {
        Node replica = node.replica();
        return replica != null && replica.supports(Capability.SERVICES)
                ? (TokenRequests) replica.clientSide(TokenService.ID)
                : null;
    }

    /** Submits a command. The receiver is called once, and {@link #entries} then has the effect of a confirmed command. */
    public void submit(TokenCommand command, Consumer<TokenResult> then) {
        Consumer<TokenResult> once = once(COMMAND_MILLIS, then);
        node.toService(
                TokenService.ID,
                side -> ((TokenRequests) side).submit(command, once),
                () -> once.accept(TokenResult.UNAVAILABLE));
    }

    /** Runs an action when {@link #entries} has all confirmed commands. Without a quorum, it runs with the known ones. */
    public void catchUp(Runnable then) {
        Consumer<TokenResult> once = once(READ_MILLIS, result -> then.run());
        Runnable done = () -> once.accept(TokenResult.DONE);
        node.toService(TokenService.ID, side -> ((TokenRequests) side).catchUp(done), done);
    }

    /** Passes a result on after the turn of the node. The timeout is needed because a node that is replaced answers nobody. */
    private Consumer<TokenResult> once(long timeoutMillis, Consumer<TokenResult> then) {
        Consumer<TokenResult> refreshed = result -> {
            refresh();
            then.accept(result);
        };
        ScheduledFuture<?> timeout =
                loop.schedule(() -> refreshed.accept(TokenResult.UNKNOWN), timeoutMillis, TimeUnit.MILLISECONDS);
        return result -> {
            if (timeout.cancel(false)) {
                loop.execute(() -> refreshed.accept(result));
            }
        };
    }
}
