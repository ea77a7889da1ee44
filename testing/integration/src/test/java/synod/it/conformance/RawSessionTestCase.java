package synod.it.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Tests with two sessions on the same server: {@code zk}, and {@code other} for changes by another client. */
abstract class RawSessionTestCase extends ConformanceTestCase {
    private final List<RawSession> sessions = new ArrayList<>();

    RawSession zk;
    RawSession other;

    RawSessionTestCase(Shape shape) {
        this(shape, List.of());
    }

    /** @param javaOptions additional JVM options of the servers */
    RawSessionTestCase(Shape shape, List<String> javaOptions) {
        super(shape, javaOptions);
    }

    @BeforeEach
    final void openTwo() throws IOException {
        zk = open();
        other = open();
    }

    @AfterEach
    final void disconnect() throws IOException {
        for (RawSession session : sessions) {
            session.close();
        }
    }

    /** Opens a session. Its connection is closed after the test. */
    final RawSession open() throws IOException {
        return open(server(), RawSession.TIMEOUT_MILLIS);
    }

    final RawSession open(ServerProcess server, int timeoutMillis) throws IOException {
        return keep(RawSession.open(server, timeoutMillis));
    }

    /** Reconnects to a session on a new connection to a server. */
    final RawSession reopen(RawSession session, ServerProcess server) throws IOException {
        return keep(session.moveTo(server));
    }

    private RawSession keep(RawSession session) {
        sessions.add(session);
        return session;
    }

    /** Returns a path below the znode of this test. */
    final String at(String rest) {
        return root + rest;
    }

    static String created(String path) {
        return "NodeCreated " + path;
    }

    static String deleted(String path) {
        return "NodeDeleted " + path;
    }

    static String changed(String path) {
        return "NodeDataChanged " + path;
    }

    static String childrenChanged(String path) {
        return "NodeChildrenChanged " + path;
    }

    /** Returns an ACL with one entry. */
    static List<ACL> acl(int permissions, String scheme, String id) {
        return Arrays.asList(new ACL(permissions, new Id(scheme, id)));
    }
}
