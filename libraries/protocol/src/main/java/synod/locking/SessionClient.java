package synod.locking;

import java.util.List;

/**
 * One client of the lock service, with one session. Its driver runs {@link ClientSession#keep} besides the calls of the application.
 *
 * @param <N> a node with its content
 */
public final class SessionClient<N> {
    /** Learns of changes. The methods must not wait. */
    public interface Listener {
        /** The state of the session has changed. */
        void onState(SessionState state);

        /** An observed node has changed, and is not observed any longer. */
        void onChanged(String path);

        /** A new master has taken over, and no node is observed any longer. */
        void onFailedOver();
    }

    private final ClientSession session;
    private final CallRetries calls;
    private final NodeReads<N> nodes;
    private final LockRequests<N> locks;
    private final Listener listener;

    private SessionClient(
            ProcessPort process,
            SessionPort keepAlives,
            CallPort<N> port,
            MasterSearch search,
            SessionSettings settings,
            ClientSession.Start start,
            Listener listener) {
        this.listener = listener;
        session = new ClientSession(process, keepAlives, search, settings, start, new SessionOwner());
        calls = new CallRetries(process, session);
        nodes = new NodeReads<>(port, session, calls);
        locks = new LockRequests<>(process, port, session, calls, nodes);
    }

    /** Opens a session. If no master answers in time, the result is the last refusal. */
    public static <N> Pending<SessionClient<N>> open(
            ProcessPort process,
            MasterSearch.Directory servers,
            SessionPort keepAlives,
            CallPort<N> calls,
            SessionSettings settings,
            Listener listener) {
        MasterSearch search = new MasterSearch(servers);
        return ClientSession.open(process, keepAlives, search, settings)
                .map(start -> new SessionClient<>(process, keepAlives, calls, search, settings, start, listener));
    }

    /** Returns the session. */
    public ClientSession session() {
        return session;
    }

    /** Returns the way to the master for any call. */
    public CallRetries calls() {
        return calls;
    }

    /** Returns the nodes and their cache. */
    public NodeReads<N> nodes() {
        return nodes;
    }

    /** Returns the requests for locks. */
    public LockRequests<N> locks() {
        return locks;
    }

    /** Passes the events of the session on. */
    private final class SessionOwner implements ClientSession.Owner {
        @Override
        public List<LockHandle> handles() {
            return locks.handles();
        }

        @Override
        public List<Long> usedNodes() {
            return nodes.used();
        }

        @Override
        public void onEvent(SessionPort.Event event) {
            switch (event.kind()) {
                case INVALIDATED -> nodes.cache.drop(event.path());
                case CHANGED -> listener.onChanged(event.path());
                case FAILED_OVER -> {
                    nodes.cache.clear();
                    listener.onFailedOver();
                }
                case UNKNOWN -> nodes.cache.clear();
            }
        }

        @Override
        public void onState(SessionState state) {
            if (state != SessionState.SAFE) {
                nodes.cache.clear();
            }
            listener.onState(state);
        }
    }
}
