package synod.server.http;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import synod.kernel.Bytes;

/**
 * Body that belongs to the event loop, for use on the thread of the HTTP server.
 *
 * @param owner runs a task on the event loop
 * @param http runs a task on the thread of the HTTP server
 */
record OwnedStream(AdminStream body, Executor owner, Executor http) implements AdminStream {
    @Override
    public long length() {
        return body.length();
    }

    @Override
    public void read(long offset, int max, Consumer<Bytes> then) {
        owner.execute(() -> body.read(offset, max, piece -> http.execute(() -> then.accept(piece))));
    }

    @Override
    public void close() {
        owner.execute(body::close);
    }
}
