package synod.cli.znodes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerErrorException;

/**
 * Sends many requests without waiting for each reply. Limits the number of open requests, and the bytes of their data.
 *
 * @param <K> key that identifies a request
 * @param <T> type of the replies
 */
public final class Pipeline<K, T> {
    private static final int WINDOW = 256;
    private static final long WINDOW_BYTES = 8L << 20;

    private final Client client;
    private final Replies<K, T> replies;
    private final Deque<Pending<K, T>> open = new ArrayDeque<>();

    private long openBytes;

    private record Pending<K, T>(K key, CompletableFuture<? extends T> reply, long bytes) {}

    /** Receives the replies, in the order of the requests. */
    public interface Replies<K, T> {
        /** Called with either the reply or the error. */
        void onReply(K key, @Nullable T reply, @Nullable ServerErrorException error);
    }

    public Pipeline(Client client, Replies<K, T> replies) {
        this.client = client;
        this.replies = replies;
    }

    public void send(K key, Call<? extends T> call) throws InterruptedException {
        send(key, call, 0);
    }

    /** @param bytes the length of the data in the request, or the expected length of the data in its reply */
    public void send(K key, Call<? extends T> call, long bytes) throws InterruptedException {
        while (open.size() >= WINDOW || openBytes >= WINDOW_BYTES) {
            awaitOldest();
        }
        openBytes += bytes;
        open.add(new Pending<K, T>(key, client.send(call), bytes));
    }

    /** Waits for all replies. */
    public void finish() throws InterruptedException {
        while (!open.isEmpty()) {
            awaitOldest();
        }
    }

    private void awaitOldest() throws InterruptedException {
        Pending<K, T> next = open.remove();
        openBytes -= next.bytes();
        T reply;
        try {
            reply = Client.await(next.reply(), Long.MAX_VALUE);
        } catch (ServerErrorException e) {
            replies.onReply(next.key(), null, e);
            return;
        }
        replies.onReply(next.key(), reply, null);
    }
}
