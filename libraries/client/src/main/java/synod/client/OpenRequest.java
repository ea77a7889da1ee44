package synod.client;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import synod.client.NotConnectedException.Reason;

/** A request on its way. Either the connection takes it or its caller withdraws it, so "not sent" is always true. */
final class OpenRequest<T> {
    /** The forms of a request on the wire. */
    enum Kind {
        /** A busy server delays it. */
        ORDINARY,
        /** A busy server may refuse it. */
        REFUSABLE,
        /** Credentials, whose reply can overtake others. */
        AUTH
    }

    private enum Fate {
        WAITING,
        TAKEN,
        WITHDRAWN
    }

    private final Kind kind;
    private final CompletableFuture<T> reply = new CompletableFuture<>();
    private final AtomicReference<Fate> fate = new AtomicReference<>(Fate.WAITING);

    // After the constructor, the lock of the connection guards these.
    private Call<T> call;
    private byte[] frame;
    private int xid;

    /** Encodes the call at once, so that the caller may reuse its arrays. */
    OpenRequest(Call<T> call, Kind kind) {
        this.call = call;
        this.kind = kind;
        this.frame = call.frame(0);
    }

    Call<T> call() {
        return call;
    }

    Kind kind() {
        return kind;
    }

    int xid() {
        return xid;
    }

    /** Returns the length that a server compares with its limit. Only before {@link #frame}. */
    int bytes() {
        return frame.length - Integer.BYTES;
    }

    /** Returns the reply. The threads that keep the session alive complete it, so the application must never get it. */
    CompletableFuture<T> reply() {
        return reply;
    }

    /** Returns true if the connection may write the request. */
    boolean take() {
        return fate.compareAndSet(Fate.WAITING, Fate.TAKEN);
    }

    /** Returns true if the request has not been written, and never will be. */
    boolean withdraw() {
        return fate.compareAndExchange(Fate.WAITING, Fate.WITHDRAWN) != Fate.TAKEN;
    }

    /** Withdraws the request if that is still possible, and returns the exception for its caller. */
    NotConnectedException giveUp(Deadline deadline) {
        String late = "no reply within " + deadline.timeoutMillis() + " ms";
        return withdraw()
                ? NotConnectedException.beforeSending(Reason.TIMED_OUT, late + "; the request was not sent")
                : NotConnectedException.afterSending(Reason.TIMED_OUT, late + "; the result of a write is unknown");
    }

    /** Changes the request into one that a server without paged listing knows. */
    void avoidPages() {
        call = call.withoutPages();
        frame = call.frame(0);
    }

    /** Returns the bytes to write, once. */
    byte[] frame(int number) {
        xid = number;
        byte[] numbered = ByteBuffer.wrap(frame).putInt(Integer.BYTES, number).array();
        frame = new byte[0];
        return numbered;
    }
}
