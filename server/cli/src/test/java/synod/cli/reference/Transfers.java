package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.NotConnectedException;
import synod.client.ServerErrorException;
import synod.tree.Paths;

/**
 * Numbered multis that set the first and the last znode of a walk, create a znode and delete another. The number decides the whole state,
 * so a copy that mixes two moments matches none.
 */
final class Transfers implements AutoCloseable {
    static final String FIRST = "/a-bank";
    static final String LAST = "/z-bank";

    private final Client client;
    private final FutureTask<Boolean> task = new FutureTask<>(this::write);
    private volatile long acknowledged;
    private volatile boolean isOver;

    /** Starts the multis after the last one that the server has. */
    Transfers(PageServer server) throws InterruptedException {
        client = server.connect();
        acknowledged = Long.parseLong(new String(
                Objects.requireNonNull(client.call(Call.data(FIRST, false)).data()), StandardCharsets.UTF_8));
        long first = acknowledged;
        Thread.ofPlatform().daemon().start(task);
        PageServer.patiently().until(() -> acknowledged > first || task.isDone());
    }

    /** Creates the state before the first multi. */
    static void prepare(Client client) throws InterruptedException {
        for (String path : stateAfter(0).keySet()) {
            client.call(Call.create(path, bytes(0), AccessRule.OPEN, CreateOptions.PERSISTENT));
        }
    }

    private static Map<String, String> stateAfter(long number) {
        String value = Long.toString(number);
        return new TreeMap<>(Map.of(FIRST, value, LAST, value, LAST + "/" + number, value));
    }

    private static byte[] bytes(long number) {
        return Long.toString(number).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns false if the server has stopped taking writes. */
    private boolean write() throws InterruptedException {
        try {
            for (long next = acknowledged + 1; !isOver; next++) {
                List<Call<?>> parts = new ArrayList<>();
                parts.add(Call.set(FIRST, bytes(next), -1));
                parts.add(Call.set(LAST, bytes(next), -1));
                parts.add(Call.create(LAST + "/" + next, bytes(next), AccessRule.OPEN, CreateOptions.PERSISTENT));
                parts.add(Call.delete(LAST + "/" + (next - 1), -1));
                client.call(Call.multi(parts));
                acknowledged = next;
            }
            return true;
        } catch (NotConnectedException | ServerErrorException e) {
            return false;
        }
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Ends the multis. Returns false if one has failed. */
    boolean stop() throws InterruptedException, ExecutionException {
        isOver = true;
        return task.get();
    }

    /** Ends the multis although the server answers none. */
    void abandon() throws InterruptedException, ExecutionException {
        close();
        task.get();
    }

    /** Requires the state after one multi, which is not older than the given one. */
    static void assertOneMoment(SiteContent copy, long atLeast) {
        Map<String, String> found = new TreeMap<>();
        copy.znodes().forEach((path, row) -> {
            if (path.startsWith(FIRST) || path.startsWith(LAST)) {
                found.put(path, Paths.text(Objects.requireNonNull(row.data())));
            }
        });
        long number = Long.parseLong(found.getOrDefault(FIRST, "-1"));
        assertThat(found).isEqualTo(stateAfter(number));
        assertThat(number).as("the last multi of the copy").isGreaterThanOrEqualTo(atLeast);
    }

    @Override
    public void close() {
        isOver = true;
        client.close();
    }
}
