package synod.cli.znodes;

import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.Client;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;

/**
 * Sends many requests without waiting for each reply. Limits the number of open requests, and the bytes of their data.
 *
 * <p>After a lost connection or a refusal by a busy server, it repeats the unanswered requests in their order. So a write must be safe to
 * execute twice, and {@link #confirming} must recognize the refusal that its first execution causes.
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
    private Confirmation<K> confirmation = (key, refusal) -> false;

    private long openBytes;

    /** The number of repeats since the last reply. */
    private int repeats;

    private final class Pending {
        final K key;
        final Call<? extends T> call;
        final long bytes;
        CompletableFuture<? extends T> reply;

        /** True if a server may have executed it without a reply. */
        boolean isInDoubt;

        Pending(K key, Call<? extends T> call, long bytes) throws InterruptedException {
            this.key = key;
            this.call = call;
            this.bytes = bytes;
            this.reply = client.send(call);
        }
    }

    /** Receives the replies, in the order of the requests. */
    public interface Replies<K, T> {
        /** Called with either the reply or the error. Both are null for a write that a {@link Confirmation} has found done. */
        void onReply(K key, @Nullable T reply, @Nullable ServerErrorException error);
    }

    /** Resolves a write whose reply was lost, and whose repeat was refused. */
    public interface Confirmation<K> {
        /** Returns true if the znode is as the write would leave it. */
        boolean isDone(K key, ServerErrorException refusal) throws InterruptedException;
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
            reply = Client.await(oldest.reply, ChronoUnit.FOREVER.getDuration());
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
            refusal = oldest.isInDoubt && confirmation.isDone(oldest.key, e) ? null : e;
        }
        open.removeFirst();
        openBytes -= oldest.bytes;
        repeats = 0;
        replies.onReply(oldest.key, reply, refusal);
    }

    /** Also repeats the later requests that a server has refused, because they may have needed the oldest one. */
    private void repeatFailed() throws InterruptedException {
        repeats++;
        for (Pending each : open) {
            try {
                Client.await(each.reply, ChronoUnit.FOREVER.getDuration());
            } catch (NotConnectedException | ServerErrorException e) {
                each.isInDoubt |= e instanceof NotConnectedException;
                each.reply = client.send(each.call);
            }
        }
    }
}
