package synod.cli.sessions;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of one run of {@code synod balance}. The console has the same in {@code client-actions.js}.
 *
 * <p>A client tries its addresses in a fixed order, so after a rolling restart most clients reach the empty server only after all others.
 * A client that lands on a full server is therefore passed on. That disturbs no further client.
 */
final class Balance {
    /** A client needs up to two seconds to find a server, and an idle one is seen within as many. */
    private static final int SETTLING_ROUNDS = 5;

    /** If so many clients have reconnected for good, and none at an emptier server, they know no such server. */
    private static final int SAMPLE = 20;

    /** So many ids fit in the first line of an HTTP request. */
    private static final int MAX_NAMED = 150;

    /**
     * The clients of one server.
     *
     * @param movable those that can continue their session elsewhere, and have not moved in this run
     * @param owners the movable ones with ephemeral znodes
     * @param holders the lock holders and leaders that could move. They are movable only on request
     * @param arrived the sessions that have connected during this run, and could move on
     */
    record Load(String server, int clients, int movable, int owners, int holders, List<String> arrived) {}

    /**
     * One request to a server.
     *
     * @param sessions the clients to pass on; none for clients that have not moved yet
     */
    record Move(String server, int count, List<String> sessions) {}

    private final List<Load> first;
    private final int maxMoves;

    /** The servers that have disconnected each session. */
    private final Map<String, List<String>> serversLeft = new HashMap<>();

    private int moved;
    private int idleRounds;

    /** @param maxMoves null for the present surplus of all servers */
    Balance(List<Load> first, @Nullable Integer maxMoves) {
        this.first = first;
        this.maxMoves = maxMoves != null
                ? maxMoves
                : first.stream().mapToInt(load -> surplus(load, first)).sum();
    }

    /** Returns the most clients that this run disconnects, wherever they go. */
    int maxMoves() {
        return maxMoves;
    }

    /** Returns the most times that this run disconnects one client. */
    int maxDisconnects() {
        return first.size() - 1;
    }

    int movesLeft() {
        return maxMoves - moved;
    }

    private static int total(List<Load> loads) {
        return loads.stream().mapToInt(Load::clients).sum();
    }

    /** Returns the most clients that a server should have: a tenth above the mean, because each client chooses its next server itself. */
    int limit(List<Load> loads) {
        return (int) Math.ceil(Math.max(total(first), total(loads)) * 11.0 / (10 * loads.size()));
    }

    /** Returns the number of clients that should leave a server. */
    int surplus(Load load, List<Load> loads) {
        return Math.max(0, Math.min(load.movable, load.clients - limit(loads)));
    }

    private List<String> serversLeftBy(String session) {
        return serversLeft.getOrDefault(session, List.of());
    }

    /** A client that comes back to a server has tried all of its addresses. */
    private boolean isStranded(String session, Load load) {
        return serversLeftBy(session).contains(load.server)
                || serversLeftBy(session).size() >= maxDisconnects();
    }

    /** Returns the clients that this run has moved to a server, and may disconnect again; those with the fewest disconnects first. */
    private List<String> passable(Load load) {
        return load.arrived.stream()
                .filter(session -> serversLeft.containsKey(session) && !isStranded(session, load))
                .sorted(Comparator.comparingInt(
                        session -> serversLeftBy(session).size()))
                .toList();
    }

    /** Returns the requests of the next round, for the fullest server first. */
    List<Move> next(List<Load> loads) {
        List<Move> moves = new ArrayList<>();
        for (Load load : loads.stream()
                .sorted(Comparator.comparingInt(Load::clients).reversed())
                .toList()) {
            int excess = Math.max(0, load.clients - limit(loads));
            List<String> passed = passable(load).stream().limit(excess).toList();
            for (int start = 0; start < passed.size(); start += MAX_NAMED) {
                List<String> named = passed.subList(start, Math.min(passed.size(), start + MAX_NAMED));
                moves.add(new Move(load.server, named.size(), named));
            }
            int count = Math.min(load.movable, excess - passed.size());
            if (count > 0 && movesLeft() > 0) {
                moves.add(new Move(load.server, count, List.of()));
            }
        }
        return moves;
    }

    /** Returns the number of clients that a request may disconnect now, if the round has room for so many. */
    int allowed(Move move, int room) {
        return Math.min(Math.min(move.count, room), move.sessions.isEmpty() ? movesLeft() : room);
    }

    /** Notes the answer to a request. */
    void onMoved(Move move, int count, List<String> sessions) {
        moved += move.sessions.isEmpty() ? count : 0;
        sessions.forEach(session -> serversLeft
                .computeIfAbsent(session, absent -> new ArrayList<>())
                .add(move.server));
    }

    void endRound(int disconnects) {
        idleRounds = disconnects > 0 ? 0 : idleRounds + 1;
    }

    /** Returns the number of clients that were disconnected at least once. */
    int moved() {
        return moved;
    }

    /** Returns true if further rounds would not help. */
    boolean isOver(List<Load> loads) {
        boolean isSettled = total(loads) >= total(first) && next(loads).isEmpty();
        return isSettled || idleRounds >= SETTLING_ROUNDS || isFutile(loads);
    }

    /** Returns true if many clients have moved, and none has found an emptier server. */
    private boolean isFutile(List<Load> loads) {
        boolean hasHelped = false;
        int underWay = Math.max(0, total(first) - total(loads));
        for (int i = 0; i < loads.size(); i++) {
            hasHelped |= first.get(i).clients < limit(first) && loads.get(i).clients > first.get(i).clients;
            underWay += passable(loads.get(i)).size();
        }
        return !hasHelped && moved - underWay >= SAMPLE;
    }

    /** Returns true if moved clients have ended up at a full server, so that another run would not help. */
    boolean haveComeBack(List<Load> loads) {
        return isFutile(loads)
                || loads.stream()
                        .filter(load -> load.clients > limit(loads))
                        .anyMatch(load -> load.arrived.stream().anyMatch(session -> isStranded(session, load)));
    }

    boolean isEven(List<Load> loads) {
        return loads.stream().allMatch(load -> load.clients <= limit(loads));
    }
}
