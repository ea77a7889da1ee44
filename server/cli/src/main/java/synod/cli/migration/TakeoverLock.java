package synod.cli.migration;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.cli.client.ConnectionOptions;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.client.Servers;
import synod.tree.Stat;

/**
 * The right to stop one server, held with an ephemeral znode. Without it, a tool that runs the command on all machines at once
 * would stop the whole ensemble.
 */
final class TakeoverLock implements AutoCloseable {
    private static final String PATH = "/zookeeper/takeover";
    private static final long POLL_MILLIS = 500;

    /** For a step that needs no turn. */
    static final TakeoverLock NONE = new TakeoverLock(null);

    private final @Nullable Client holder;

    private TakeoverLock(@Nullable Client holder) {
        this.holder = holder;
    }

    /** Waits until no other machine of the ensemble takes a step. The limit applies to each machine that goes first. */
    static TakeoverLock await(ConnectionOptions connection, Servers servers, int seconds, PrintWriter out)
            throws IOException, InterruptedException {
        // A smaller ensemble stops during each step, and the session could not outlast that.
        if (servers.all().size() < 3) {
            return NONE;
        }
        Client client = connection.builder(servers).connect();
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            long awaited = 0;
            while (!take(client, out)) {
                long other = holder(client);
                if (other != 0 && other != awaited) {
                    awaited = other;
                    deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
                    out.println("Waiting for the takeover on another machine.");
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new StoppedException("another takeover still holds " + PATH + " after " + seconds + " s");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
            return new TakeoverLock(client);
        } catch (InterruptedException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private static boolean take(Client client, PrintWriter out) throws InterruptedException {
        // Nothing is held yet, so a new session is as good as the old one.
        client.renewSession();
        try {
            // An earlier attempt may have lost only its reply.
            Stat held = owner(client);
            if (held != null) {
                return held.ephemeralOwner() == client.sessionId();
            }
            client.call(Call.create(PATH, null, AccessRule.OPEN, CreateOptions.EPHEMERAL));
            return true;
        } catch (NotConnectedException e) {
            // The other takeover has stopped the server of this session.
            return false;
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_AUTH) {
                out.println("Warning: no permission to create " + PATH + ". Run this command on one machine at a time");
                return true;
            }
            if (e.code() == ServerError.NODE_EXISTS) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the session that has the turn; 0 if there is none, or no answer. */
    private static long holder(Client client) throws InterruptedException {
        try {
            Stat held = owner(client);
            return held == null ? 0 : held.ephemeralOwner();
        } catch (NotConnectedException e) {
            return 0;
        }
    }

    private static @Nullable Stat owner(Client client) throws InterruptedException {
        try {
            return client.call(Call.exists(PATH));
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Must directly precede the stop of a server, because the checks before it can outlast the session.
     *
     * @throws StoppedException if another machine may have the turn
     */
    void confirm() throws InterruptedException {
        try {
            if (holder != null) {
                // The session is not renewed any more, and a sync makes even a slow server learn of its end.
                holder.call(Call.sync(PATH));
            }
        } catch (NotConnectedException | ServerErrorException e) {
            throw new StoppedException("another takeover may hold " + PATH + " by now, so no server was stopped ("
                    + e.getMessage() + "). Run this command again");
        }
    }

    @Override
    public void close() {
        if (holder != null) {
            holder.close();
        }
    }
}
