package synod.sim.world;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The random requests of one {@link SimClient}, and the checks that listen to it. The workloads of its world fill it. */
public final class ClientScript {

    /** The number of znodes among which an {@link Action} chooses. */
    private static final int KEYS = 4;

    /** Sends one or a few requests. */
    public interface Action {

        /**
         * @param key a small random number
         * @param value a text that no other action gets
         */
        void send(int key, String value);
    }

    /** Follows the session of a client. */
    public interface Listener {

        /** The client has a session on a new connection. */
        default void onConnected(long lastZxid) {}

        /** A server has refused the session, which is 0 if the client had none. */
        default void onSessionEnded(long session) {}

        /** A watch event has arrived. The type is its number in the protocol. */
        default void onEvent(long zxid, int type, String path) {}

        /** A read has returned the change with this zxid. */
        default void onRead(String path, long mzxid) {}
    }

    private final int number;
    private final SplittableRandom random;
    private final List<Action> actions = new ArrayList<>();
    private final List<Listener> listeners = new ArrayList<>();
    private int values;

    ClientScript(int number, SplittableRandom random) {
        this.number = number;
        this.random = random;
    }

    /** Returns the number of the client, from 0. */
    public int number() {
        return number;
    }

    /** Returns the random numbers of the client. */
    public SplittableRandom random() {
        return random;
    }

    /** Adds an action. The client chooses it in proportion to its weight. */
    public void offer(int weight, Action action) {
        actions.addAll(Collections.nCopies(weight, action));
    }

    /** Adds a listener. */
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Gives an event to all listeners. */
    public void report(Consumer<Listener> event) {
        listeners.forEach(event);
    }

    void sendRandomRequest() {
        if (!actions.isEmpty()) {
            int key = random.nextInt(KEYS);
            actions.get(random.nextInt(actions.size())).send(key, "c" + number + "v" + values++);
        }
    }
}
