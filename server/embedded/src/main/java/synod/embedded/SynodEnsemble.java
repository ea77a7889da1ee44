package synod.embedded;

/**
 * An ensemble for tests, on the loopback address. Its servers have the numbers 1, 2, 3 and so on. Any thread may call its methods.
 *
 * <pre>{@code
 * try (SynodEnsemble ensemble = SynodEnsemble.start()) {
 *     ZooKeeper client = new ZooKeeper(ensemble.connectString(), 10_000, event -> {});
 *     ensemble.killLeader();
 * }
 * }</pre>
 *
 * <p>An error that would end a server process disconnects that server. The next call that causes a fault or waits, and {@link #close},
 * then throw an {@link IllegalStateException} with the reason. So does a method that has waited for a minute.
 */
public final class SynodEnsemble implements AutoCloseable {
    private final ServerGroup group;

    private SynodEnsemble(ServerGroup group) {
        this.group = group;
    }

    /** Starts three servers on free ports with temporary directories, and waits until all serve clients. */
    public static SynodEnsemble start() {
        return builder().start();
    }

    /** Returns a builder for an ensemble with other settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the addresses of all servers for clients. They stay the same after a restart. */
    public String connectString() {
        return group.connectString();
    }

    /** Returns the address of one server, for a client that must not move to another one. */
    public String connectString(int server) {
        return group.server(server).connectString();
    }

    /**
     * Returns the addresses of the lock service, for {@code LockClientSettings.of}. They stay the same after a restart.
     *
     * @throws IllegalStateException unless the builder has set {@code synod.locks.port}
     */
    public String lockConnectString() {
        return group.lockConnectString();
    }

    /**
     * Returns the addresses of the lock service for a client next to one server. In a {@link #partition}, that client reaches only the
     * servers on the side of this one. At other times it reaches all, because only the leader serves locks.
     *
     * @throws IllegalStateException unless the builder has set {@code synod.locks.port}
     */
    public String lockConnectString(int server) {
        return group.lockConnectString(server);
    }

    /**
     * Waits until a majority follows one leader, and returns its number. It is never a killed, paused or separated former leader.
     *
     * @throws IllegalStateException if the faults leave no majority
     */
    public int leader() {
        return group.leader();
    }

    /**
     * Lets a session expire now, and waits until the leader and the servers that it reaches have deleted its ephemeral znodes. Its
     * client learns it when it connects again.
     *
     * @param session the id, for example from {@code ZooKeeper.getSessionId()}
     * @throws IllegalArgumentException if there is no such session, or if it is a local one
     * @throws IllegalStateException if the faults leave no majority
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
     * @param path a path as the servers see it, with the chroot or namespace of the client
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

    /** Kills the {@link #leader}, and returns its number. It does not wait for the next one. */
    public int killLeader() {
        int leader = leader();
        kill(leader);
        return leader;
    }

    /** Stops a server as a crash does, without a hand-over of the leadership. Its data remains for {@link #restart}. */
    public void kill(int server) {
        group.kill(server);
    }

    /** Kills a server if it runs, and starts it with its data. If it reaches a majority, this method waits until it serves clients. */
    public void restart(int server) {
        group.restart(server);
    }

    /** Freezes a server, as a long garbage collection does. Its connections stay open, and it answers neither clients nor peers. */
    public void pause(int server) {
        group.pause(server);
    }

    /** Ends the pause of a server. */
    public void resume(int server) {
        group.resume(server);
    }

    /**
     * Separates these servers from the others, and ends an earlier partition. The connections between the two sides become silent.
     * Clients still reach all servers, except with {@link #lockConnectString(int)}.
     *
     * @throws IllegalArgumentException if one side is empty
     */
    public void partition(int... servers) {
        group.partition(servers);
    }

    /** Ends the partition. It does not wait until the separated servers have caught up. */
    public void heal() {
        group.heal();
    }

    /**
     * Stops the servers, ends their threads and deletes their directories. A second call has no effect.
     *
     * @throws IllegalStateException if a server has had a fatal error
     */
    @Override
    public void close() {
        group.close();
    }

    /** The settings of an ensemble. A builder can start several ensembles. */
    public static final class Builder {
        private static final int MAX_SIZE = 9;

        private final Settings settings = new Settings();
        private int size = 3;

        private Builder() {}

        /** Sets the number of servers, from 2 to 9. The default is 3. */
        public Builder size(int size) {
            if (size < 2 || size > MAX_SIZE) {
                throw new IllegalArgumentException(
                        "an ensemble has 2 to " + MAX_SIZE + " servers, not " + size + ". SynodServer is a single one");
            }
            this.size = size;
            return this;
        }

        /**
         * Sets a key of {@code zoo.cfg} on all servers. {@code synod.locks.port}, with the value 0, starts the lock service.
         *
         * @throws IllegalArgumentException if an embedded server does not support the key
         */
        public Builder set(String key, String value) {
            settings.set(key, value);
            return this;
        }

        /**
         * Starts the servers, and waits until all serve clients.
         *
         * @throws IllegalArgumentException if a setting is wrong
         * @throws IllegalStateException if a server cannot start
         */
        public SynodEnsemble start() {
            return new SynodEnsemble(ServerGroup.start(size, 0, null, settings));
        }
    }
}
