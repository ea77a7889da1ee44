package synod.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.client.OpenRequest.Kind;
import synod.kernel.Bytes;
import synod.wire.zookeeper.ConnectRequest;
import synod.wire.zookeeper.PagedListing;
import synod.wire.zookeeper.Xid;

/** The requests of one connection, from their sender to their reply. It numbers them and keeps their order. Thread-safe. */
final class RequestQueue {
    private final Deque<OpenRequest<?>> unsent = new ArrayDeque<>();
    private final Deque<OpenRequest<?>> requests = new ArrayDeque<>();
    private final Deque<OpenRequest<?>> logins = new ArrayDeque<>();
    private boolean isClosed;
    private int lastXid;
    private Pages pages = Pages.UNKNOWN;

    /** The support of the server for paged listing, which differs between connections during an upgrade or a migration. */
    private enum Pages {
        UNKNOWN,
        /** The first page and all later requests wait for the answer. */
        ASKED,
        /** The question has failed. One page uses getChildren, and the next one asks again. */
        UNANSWERED,
        PRESENT,
        ABSENT
    }

    /** Adds requests. Returns false if the connection has ended. */
    synchronized boolean add(List<OpenRequest<?>> more) {
        if (!isClosed) {
            unsent.addAll(more);
            notifyAll();
        }
        return !isClosed;
    }

    /** Waits for the next frame to write, which is a ping after the idle time. Returns null if the connection has ended. */
    synchronized byte @Nullable [] await(Duration idle) throws InterruptedException {
        Deadline ping = Deadline.after(idle);
        while (!isClosed) {
            byte[] frame = poll();
            if (frame != null) {
                return frame;
            }
            long leftNanos = ping.leftNanos();
            if (leftNanos <= 0) {
                return Call.ping().frame(Xid.PING);
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return null;
    }

    /** Returns the next frame to write, or null if there is none. */
    synchronized byte @Nullable [] poll() {
        while (!unsent.isEmpty() && pages != Pages.ASKED) {
            boolean isPage = unsent.element().call().isPage();
            if (isPage && pages == Pages.UNKNOWN) {
                return askForPages();
            }
            OpenRequest<?> next = unsent.remove();
            if (!next.take()) {
                // Its caller has a result already. This frees its place among the open requests.
                next.reply().completeExceptionally(new NotConnectedException("the request was withdrawn"));
                continue;
            }
            if (isPage && pages != Pages.PRESENT) {
                next.avoidPages();
                pages = pages == Pages.UNANSWERED ? Pages.UNKNOWN : pages;
            }
            return number(next);
        }
        return null;
    }

    private byte[] number(OpenRequest<?> request) {
        if (request.kind() == Kind.AUTH) {
            logins.add(request);
            return request.frame(Xid.AUTH);
        }
        lastXid = lastXid == ConnectRequest.REFUSABLE_XID - 1 ? 1 : lastXid + 1;
        requests.add(request);
        return request.frame(request.kind() == Kind.REFUSABLE ? lastXid | ConnectRequest.REFUSABLE_XID : lastXid);
    }

    private byte[] askForPages() {
        pages = Pages.ASKED;
        OpenRequest<Call.Data> version = new OpenRequest<>(Call.data(PagedListing.PATH, false), Kind.ORDINARY);
        CompletableFuture<?> unused = version.reply().whenComplete(this::onPages);
        return number(version);
    }

    private synchronized void onPages(Call.@Nullable Data answer, @Nullable Throwable failure) {
        if (answer != null) {
            byte[] version = answer.data();
            pages = version != null && Bytes.wrap(version).equals(PagedListing.VERSION) ? Pages.PRESENT : Pages.ABSENT;
        } else if (failure instanceof ServerErrorException refused
                && (refused.code() == ServerError.NO_NODE || refused.code() == ServerError.NO_AUTH)) {
            pages = Pages.ABSENT;
        } else {
            pages = Pages.UNANSWERED;
        }
        notifyAll();
    }

    /** Returns the request to which a reply with this xid must belong, or null. */
    synchronized @Nullable OpenRequest<?> oldest(int xid) {
        return (xid == Xid.AUTH ? logins : requests).peek();
    }

    synchronized void removeOldest(int xid) {
        (xid == Xid.AUTH ? logins : requests).remove();
    }

    /** Refuses further requests, and returns the open ones. */
    synchronized List<OpenRequest<?>> close() {
        isClosed = true;
        notifyAll();
        List<OpenRequest<?>> open = new ArrayList<>();
        for (Deque<OpenRequest<?>> part : List.of(logins, requests, unsent)) {
            open.addAll(part);
            part.clear();
        }
        return open;
    }
}
