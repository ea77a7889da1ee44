package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import synod.testkit.Cluster;

/** Watcher that records events. It ignores changes of the connection state. */
public final class Events implements Watcher {
    private final BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();

    @Override
    public void process(WatchedEvent event) {
        if (event.getType() != Event.EventType.None) {
            events.add(event);
        }
    }

    /** Waits for the next event and returns it. */
    public WatchedEvent next() throws InterruptedException {
        WatchedEvent event = events.poll(Cluster.MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        assertThat(event).as("an event").isNotNull();
        return event;
    }

    /** Waits for the next event, and returns its type and path. */
    public String nextText() throws InterruptedException {
        return text(next());
    }

    /** Removes and returns the events that have arrived so far. */
    public List<String> arrived() {
        List<WatchedEvent> taken = new ArrayList<>();
        events.drainTo(taken);
        return taken.stream().map(Events::text).toList();
    }

    private static String text(WatchedEvent event) {
        return event.getType() + " " + event.getPath();
    }
}
