package synod.server.api;

import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.process.Background;

/** Thread for the parts of a route that are too slow for the event loop. Only the event loop gives it work. */
public final class SideThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("admin");

    private final Background thread;
    private final Executor loop;
    private final int maxWaiting;
    private int waiting;

    public SideThread(String name, Executor loop, int maxWaiting) {
        this.thread = new Background(name);
        this.loop = loop;
        this.maxWaiting = maxWaiting;
    }

    /** Runs slow work. It returns the rest of the route, which runs on the event loop. */
    public void run(ApiCall call, Supplier<Runnable> slow) {
        if (waiting == maxWaiting) {
            throw ApiException.busy();
        }
        waiting++;
        thread.execute(() -> {
            Runnable rest = restOf(call, slow);
            loop.execute(() -> {
                waiting--;
                ApiCall.attempt(call.then(), rest);
            });
        });
    }

    private static Runnable restOf(ApiCall call, Supplier<Runnable> slow) {
        try {
            return slow.get();
        } catch (ApiException refused) {
            return () -> call.then().accept(refused.answer());
        } catch (RuntimeException e) {
            log.error("cannot answer {}", call.request().name(), e);
            return () -> call.then()
                    .accept(ApiException.unavailable("the request has failed: see the log of the server")
                            .answer());
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
