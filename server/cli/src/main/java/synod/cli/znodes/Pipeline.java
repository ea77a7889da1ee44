package synod.cli.znodes;

import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.tree.Stat;

/**
 * Sends many requests without waiting for each reply. Limits the number of open requests, and the bytes of their data.
 *
 * <p>After a lost connection or a refusal by a busy server, it repeats the unanswered requests in their order. A write without a
 * reply may have been executed, and its repeat could then undo another client's work. So {@link #confirming} reads its znode first.
 *
 * @param <K> key that identifies a request
 * @param <T> type of the replies
 */
public final class Pipeline<K, T> {
    private static final int WINDOW = 256;
    private static final long WINDOW_BYTES = 8L << 20;

    /** A request can itself be the reason why servers close the connection, for example if it is too long. */
    private static final int MAX_REPEATS = 4;

    private final Client client;
    private final Replies<K, T> replies;
    private final Deque<Pending> open = new ArrayDeque<>();
    private @Nullable Confirmation<K> confirmation;

    private long openBytes;

    /** The number of repeats since the last reply. */
    private int repeats;

    private final class Pending {
        final K key;
        final Call<? extends T> call;
        final long bytes;
        CompletableFuture<? extends T> reply;

        Pending(K key, Call<? extends T> call, long bytes) throws InterruptedException {
            this.key = key;
            this.call = call;
            this.bytes = bytes;
            this.reply = client.send(call);
        }

        T await() throws InterruptedException {
            return Client.await(reply, ChronoUnit.FOREVER.getDuration());
        }
    }

    /** Receives the replies, in the order of the requests. */
    public interface Replies<K, T> {
        /** Called with either the reply or the error. Both are null for a write that a {@link Confirmation} has found done. */
        void onReply(K key, @Nullable T reply, @Nullable ServerErrorException error);
    }

    /** The state of a write whose reply was lost, as its znode shows it. */
    public enum Outcome {
        DONE,
        /** The pipeline repeats the write. */
        NOT_DONE,
        /** Another client has changed the znode, or it is unreadable. The pipeline fails with the loss of the connection. */
        UNKNOWN
    }

    /** Reads the znode of a write whose reply was lost. Without one, the requests must be safe to execute twice. */
    public interface Confirmation<K> {
        Outcome outcome(K key) throws InterruptedException;
    }

    /**
     * Returns the outcome of a delete. A znode that was created since is another one, and must stay.
     *
     * @param seen the Stat of the znode to delete; null if it was unreadable
     */
    public static Outcome outcomeOfDelete(Client client, String path, @Nullable Stat seen) throws InterruptedException {
        try {
            long created = client.call(Call.exists(path)).czxid();
            return seen == null ? Outcome.UNKNOWN : created == seen.czxid() ? Outcome.NOT_DONE : Outcome.DONE;
        } catch (ServerErrorException e) {
            return e.code() == ServerError.NO_NODE ? Outcome.DONE : Outcome.UNKNOWN;
        }
    }

    public Pipeline(Client client, Replies<K, T> replies) {
        this.client = client;
        this.replies = replies;
    }

    public Pipeline<K, T> confirming(Confirmation<K> writes) {
        confirmation = writes;
        return this;
    }

    public void send(K key, Call<? extends T> call) throws InterruptedException {
        send(key, call, 0);
    }

    /** @param bytes the length of the data in the request, or the expected length of the data in its reply */
    public void send(K key, Call<? extends T> call, long bytes) throws InterruptedException {
        // On a new connection, the request would overtake the lost ones.
        while (open.size() >= WINDOW || openBytes >= WINDOW_BYTES || isNewestLost()) {
            awaitOldest();
        }
        openBytes += bytes;
        open.add(new Pending(key, call, bytes));
    }

    private boolean isNewestLost() {
        Pending newest = open.peekLast();
        return newest != null
                && newest.reply.state() == Future.State.FAILED
                && newest.reply.exceptionNow() instanceof NotConnectedException;
    }

    /** Waits for all replies. */
    public void finish() throws InterruptedException {
        while (!open.isEmpty()) {
            awaitOldest();
        }
    }

    private void awaitOldest() throws InterruptedException {
        Pending oldest = open.getFirst();
        T reply = null;
        ServerErrorException refusal = null;
        try {
            reply = oldest.await();
        } catch (NotConnectedException e) {
            // A request that was not sent has already waited for a connection.
            if (!e.wasSent() || repeats == MAX_REPEATS) {
                throw e;
            }
            repeatFailed();
            return;
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.THROTTLED && repeats < MAX_REPEATS) {
                Thread.sleep(e.retryAfter());
                repeatFailed();
                return;
            }
            refusal = e;
        }
        open.removeFirst();
        openBytes -= oldest.bytes;
        repeats = 0;
        replies.onReply(oldest.key, reply, refusal);
    }

    /** Also repeats the later requests that a server has refused, because they may have needed the oldest one. */
    private void repeatFailed() throws InterruptedException {
        repeats++;
        List<Pending> failed = new ArrayList<>();
        boolean isSynced = false;
        for (Pending each : open) {
            try {
                each.await();
            } catch (ServerErrorException refused) {
                failed.add(each);
            } catch (NotConnectedException lost) {
                if (confirmation != null && lost.wasSent() && !isSynced) {
                    // The new server can be behind the one that took the writes.
                    client.call(Call.sync("/"));
                    isSynced = true;
                }
                switch (confirmation != null && lost.wasSent() ? confirmation.outcome(each.key) : Outcome.NOT_DONE) {
                    case DONE -> each.reply = CompletableFuture.completedFuture(null);
                    case NOT_DONE -> failed.add(each);
                    case UNKNOWN -> throw lost;
                }
            }
        }
        for (Pending each : failed) {
            each.reply = client.send(each.call);
        }
    }
}
