package synod.service.zookeeper;

import java.util.List;
import synod.tree.Identity;

/** A connected client, as the admission of requests sees it. */
public interface ClientView {
    /** Returns the number of the connection. */
    long id();

    /** Returns all identities, beginning with the address. The result is the same object until the client logs in. */
    List<Identity> identities();

    /** Returns the identity that the client has proved, or its address. */
    Identity principal();

    /** Returns true if the client may do everything. */
    boolean isSuper();

    /** Returns the session; 0 if there is none yet. */
    long session();

    /** Returns the timeout of the session; 0 if there is none yet. */
    int timeoutMillis();

    /** Returns true if the client has said that it repeats a request that the server refuses. */
    boolean acceptsRefusals();

    /** Returns false if the server has stopped to read the connection. */
    boolean isRead();

    /** Returns true if the connection is closed. */
    boolean isGone();
}
