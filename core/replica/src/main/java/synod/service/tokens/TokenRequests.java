package synod.service.tokens;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import synod.kernel.Bytes;
import synod.replica.log.ClientSide;
import synod.replica.log.CommandLog;
import synod.replica.log.ServingMode;
import synod.service.tokens.state.StoredToken;
import synod.service.tokens.state.TokenCommand;
import synod.service.tokens.state.TokenResult;
import synod.service.tokens.state.TokenTable;
import synod.tree.Identity;

/** Submits the token commands of one server, and reports their results. A receiver runs inside a turn, so it must not call the node. */
public final class TokenRequests implements ClientSide {
    /** The maximum number of waiting commands, and of waiting reads. Strangers cause reads, so they must not displace a revocation. */
    public static final int MAX_WAITING = 64;

    private final TokenTable table;
    private final CommandLog log;
    private final LongSupplier cluster;
    private final TreeMap<Long, Consumer<TokenResult>> commands = new TreeMap<>();
    private final TreeMap<Long, Runnable> reads = new TreeMap<>();
    private long lastWaiter;
    private long applied;
    private boolean isServing;

    TokenRequests(TokenTable table, CommandLog log, LongSupplier cluster) {
        this.table = table;
        this.log = log;
        this.cluster = cluster;
    }

    /** Returns the applied entries that count in this cluster. Any thread may read the list. */
    public List<StoredToken> entries() {
        return table.entriesOf(cluster.getAsLong());
    }

    /** Returns the number of token commands that this node has applied. */
    public long applied() {
        return applied;
    }

    /** Submits a command. The receiver gets its result when this server has applied it, or has lost its quorum. */
    public void submit(TokenCommand command, Consumer<TokenResult> then) {
        if (!isServing || commands.size() >= MAX_WAITING) {
            then.accept(TokenResult.UNAVAILABLE);
        } else {
            commands.put(++lastWaiter, then);
            TokenTable.write(log.begin(), cluster.getAsLong(), command);
            log.submit(lastWaiter);
        }
    }

    /** Runs an action when this server has all commands that were chosen before now, or as soon as it cannot get them. */
    public void catchUp(Runnable then) {
        if (!isServing || reads.size() >= MAX_WAITING) {
            then.run();
        } else {
            reads.put(++lastWaiter, then);
            log.awaitRead(lastWaiter);
        }
    }

    @Override
    public void onApplied(long waiter) {
        applied++;
        Consumer<TokenResult> then = commands.remove(waiter);
        if (then != null) {
            then.accept(table.lastResult());
        }
    }

    @Override
    public void onReadable(long waiter) {
        Runnable then = reads.remove(waiter);
        if (then != null) {
            then.run();
        }
    }

    @Override
    public void onServing(ServingMode mode) {
        isServing = mode == ServingMode.ALL;
        while (!isServing && !commands.isEmpty()) {
            commands.pollFirstEntry().getValue().accept(TokenResult.UNKNOWN);
        }
        while (!isServing && !reads.isEmpty()) {
            reads.pollFirstEntry().getValue().run();
        }
    }

    @Override
    public void onLeading(boolean isLeading) {}

    @Override
    public void onTick(boolean isFollowed) {}

    @Override
    public long deadline() {
        return Long.MAX_VALUE;
    }

    @Override
    public void advance(long now, long wallMillis) {}

    @Override
    public void onConnected(long connection, Bytes address, List<Identity> proved) {
        throw new IllegalStateException("the tokens have no port");
    }

    @Override
    public void onGone(long connection) {}

    @Override
    public void onRequest(long connection, Bytes request) {
        throw new IllegalStateException("the tokens have no port");
    }
}
