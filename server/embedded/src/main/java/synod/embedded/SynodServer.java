package synod.embedded;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A standalone server for tests, on the loopback address. Any thread may call its methods.
 *
 * <pre>{@code
 * try (SynodServer server = SynodServer.start()) {
 *     ZooKeeper client = new ZooKeeper(server.connectString(), 10_000, event -> {});
 * }
 * }</pre>
 *
 * <p>An error that would end a server process disconnects the clients. The next call that causes a fault, and {@link #close},
 * then throw an {@link IllegalStateException} with the reason.
 */
public final class SynodServer implements AutoCloseable {
    private static final int ONLY = 1;

    private final ServerGroup group;

    private SynodServer(ServerGroup group) {
        this.group = group;
    }

    /** Starts a server on a free port with a temporary directory, and waits until it serves clients. */
    public static SynodServer start() {
        return builder().start();
    }

    /** Returns a builder for a server with other settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the address for clients, such as {@code 127.0.0.1:40123}. It stays the same after a restart. */
    public String connectString() {
        return group.connectString();
    }

    /**
     * Returns the address of the lock service, for {@code LockClientSettings.of}. It stays the same after a restart.
     *
     * @throws IllegalStateException unless the builder has set {@code synod.locks.port}
     */
    public String lockConnectString() {
        return group.lockConnectString();
    }

    /** Returns the port for clients. */
    public int port() {
        return group.server(ONLY).port();
    }

    /**
     * Lets a session expire now, and waits until its ephemeral znodes are deleted. Its client learns it when it connects again.
     *
     * @param session the id, for example from {@code ZooKeeper.getSessionId()}
     * @throws IllegalArgumentException if there is no such session
     */
    public void expire(long session) {
        group.expire(session);
    }

    /** Executes the next write of any client, but closes its connection instead of the reply. A write that fails does not count. */
    public void loseNextReply() {
        loseNextReply("/");
    }

    /**
     * Does the same as {@link #loseNextReply()} for the next write at or below a path. It replaces an earlier call that has had no
     * effect yet.
     *
     * @param path a path as the server sees it, with the chroot or namespace of the client
     */
    public void loseNextReply(String path) {
        group.loseNextReply(path);
    }

    /**
     * Lets the session that holds a lock of the lock service expire now, and waits until that has taken effect. For a shared lock, all
     * holders expire. As after a long pause of the holder, the next client can get the lock before the holder has learnt of its loss. A
     * lock delay applies.
     *
     * @param lock a path such as {@code jobs/report}
     * @throws IllegalArgumentException if no session holds the lock
     */
    public void expireHolder(String lock) {
        group.expireHolder(lock);
    }

    /**
     * Executes the next acquire, release, write, change of ACLs or delete of a {@code lock-client}, but closes its connection instead of
     * the reply. A call that fails does not count. The client repeats an acquire or a release by itself, and reports {@code
     * UNKNOWN_OUTCOME} for the others.
     *
     * @param name the lock or file, such as {@code jobs/report}, or a directory above it
     */
    public void loseNextLockReply(String name) {
        group.loseNextLockReply(name);
    }

    /** Returns the number of times that {@link #loseNextReply} or {@link #loseNextLockReply} has had its effect. */
    public int lostReplies() {
        return group.lostReplies();
    }

    /** Freezes the server, as a long garbage collection does. Its connections stay open, and it answers nothing. */
    public void pause() {
        group.pause(ONLY);
    }

    /** Ends a pause. */
    public void resume() {
        group.resume(ONLY);
    }

    /** Stops the server as a crash does. Its data and its sessions remain for {@link #restart}. */
    public void kill() {
        group.kill(ONLY);
    }

    /** Kills the server if it runs, starts it with its data, and waits until it serves clients. */
    public void restart() {
        group.restart(ONLY);
    }

    /**
     * Stops the server, ends its threads and deletes its temporary directory. A second call has no effect.
     *
     * @throws IllegalStateException if the server has had a fatal error
     */
    @Override
    public void close() {
        group.close();
    }

    /** The settings of a server. A builder can start several servers. */
    public static final class Builder {
        private final Settings settings = new Settings();
        private int port;
        private @Nullable Path directory;

        private Builder() {}

        /** Sets the port for clients. The default, 0, chooses a free one. */
        public Builder port(int port) {
            if (port < 0 || port > 0xffff) {
                throw new IllegalArgumentException("the port must be from 0 to 65535, not " + port);
            }
            this.port = port;
            return this;
        }

        /** Keeps the data in this directory, also after the server is closed. The server uses no fsync. */
        public Builder directory(Path directory) {
            this.directory = directory;
            return this;
        }

        /**
         * Sets a key of {@code zoo.cfg}. {@code synod.locks.port} starts the lock service, with 0 on a free port.
         *
         * @throws IllegalArgumentException if an embedded server does not support the key
         */
        public Builder set(String key, String value) {
            settings.set(key, value);
            return this;
        }

        /**
         * Starts the server, and waits until it serves clients.
         *
         * @throws IllegalArgumentException if a setting is wrong
         * @throws IllegalStateException if the server cannot start, for example because its port or its directory is in use
         */
        public SynodServer start() {
            return new SynodServer(ServerGroup.start(1, port, directory, settings));
        }
    }
}
