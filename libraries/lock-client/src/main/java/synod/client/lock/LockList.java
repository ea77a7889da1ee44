package synod.client.lock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.locks.v1.ClientState;
import synod.locks.v1.ListLocksReply;
import synod.locks.v1.LockState;
import synod.locks.v1.Mode;
import synod.locks.v1.Request;

/**
 * The locks in use.
 *
 * @param locks the locks that are held, awaited or closed by a lock delay
 * @param owners the sessions that hold locks or wait for them, by their ids
 */
public record LockList(List<Lock> locks, Map<Long, Owner> owners) {
    /**
     * One lock.
     *
     * @param holders the clients that hold it, and those whose lock delay is not over
     * @param queue the clients that wait for it, first one first
     */
    public record Lock(String path, long generation, List<Use> holders, List<Use> queue) {}

    /**
     * A client that holds a lock or waits for it.
     *
     * @param session the id of its session
     * @param isDelayed true if the client has failed and the lock delay is not over
     * @param sinceMillis the time at which this began, in milliseconds since 1970
     */
    public record Use(long session, boolean isShared, boolean isDelayed, long sinceMillis) {}

    /**
     * The client of a session.
     *
     * @param label the text that the client has chosen
     * @param principals the identities that it has proved
     * @param leaseMillis the remaining lease
     */
    public record Owner(String label, List<String> principals, long leaseMillis) {}

    /** Builds a list from several replies. */
    static final class Collector {
        private final List<Lock> locks = new ArrayList<>();
        private final Map<Long, Owner> owners = new TreeMap<>();

        void add(ListLocksReply reply) {
            for (LockState lock : reply.getLocksList()) {
                locks.add(new Lock(
                        lock.getPath(), lock.getGeneration(), uses(lock.getHoldersList()), uses(lock.getQueueList())));
            }
            for (ClientState client : reply.getClientsList()) {
                owners.put(
                        client.getSession(),
                        new Owner(client.getLabel(), List.copyOf(client.getPrincipalsList()), client.getLeaseMillis()));
            }
        }

        private static List<Use> uses(List<Request> requests) {
            return requests.stream()
                    .map(request -> new Use(
                            request.getSession(),
                            request.getMode() == Mode.SHARED,
                            request.getIsDelayed(),
                            request.getSinceMillis()))
                    .toList();
        }

        LockList list() {
            return new LockList(List.copyOf(locks), owners);
        }
    }
}
