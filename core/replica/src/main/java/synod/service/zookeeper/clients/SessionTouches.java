package synod.service.zookeeper.clients;

import java.util.ArrayList;
import java.util.List;
import synod.service.zookeeper.session.AbandonedSessions;
import synod.service.zookeeper.session.LocalSessions;

/** Collects the sessions whose clients were heard, for the next report to the leader. */
final class SessionTouches {
    private final LocalSessions locals;
    private final List<ClientState> heard = new ArrayList<>();

    /** @param locals the local sessions, which the leader does not count */
    SessionTouches(LocalSessions locals) {
        this.locals = locals;
    }

    /** A client was heard. */
    void onHeard(ClientState connection) {
        if (!connection.touched) {
            connection.touched = true;
            heard.add(connection);
        }
    }

    /** Extends the local sessions, and returns the others, including those whose connections are closed by now. */
    long[] take(long now, AbandonedSessions abandoned) {
        long[] sessions = new long[heard.size()];
        int count = 0;
        for (int i = 0; i < heard.size(); i++) {
            ClientState connection = heard.get(i);
            connection.touched = false;
            if (connection.isLocal) {
                locals.touch(connection.session, now);
            } else {
                abandoned.onHeard(connection.session, connection.attachment, now);
                sessions[count++] = connection.session;
            }
        }
        heard.clear();
        return count == sessions.length ? sessions : java.util.Arrays.copyOf(sessions, count);
    }
}
