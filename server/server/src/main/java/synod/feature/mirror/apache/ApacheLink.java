package synod.feature.mirror.apache;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.Auth;
import synod.client.LoginFailedException;
import synod.client.NotConnectedException;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.server.process.SpareMemory;
import synod.service.mirror.state.ChangeBatch;
import synod.service.mirror.state.ChangeEntry;
import synod.service.mirror.state.Lineage;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.state.PathRange;
import synod.service.mirror.state.Position;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.state.TreeChunk;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorMessage.Reason;
import synod.service.zookeeper.session.SessionRows;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/**
 * Answers the messages of a mirror as a dump task does, from a session with Apache ZooKeeper. It has one thread.
 *
 * <p>An entry is no transaction of the source: it contains the differences that some reads have found. Its zxid is the newest one
 * that the source has shown. If the previous entry has that zxid already, it takes the next one. So the mirror can be slightly ahead.
 */
final class ApacheLink implements MirrorLink {
    private static final Logger LOG = LoggerFactory.getLogger(ApacheLink.class);

    private static final int ENTRY_BYTES = 256 << 10;
    private static final int WINDOW_BYTES = 4 << 20;
    private static final int MAX_OPEN_QUESTIONS = 4;

    /** A mirror that is further ahead than this has followed another history. */
    private static final long MAX_LEAD = 10_000;

    /** The minimum distance of two rounds of reads that only events have caused. */
    private static final long ROUND_MILLIS = 10;

    /** The zxid of the source must stay the same for this time before a switch. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A switch is refused if the zxid still moves after this time. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final ApacheSources sources;
    private final MirrorConfig config;
    private final String address;
    private final @Nullable String login;
    private final MirrorLink mirror;

    // Written by the threads of the mirror and of the client.
    private final Semaphore work = new Semaphore(0);
    private final BlockingQueue<MirrorMessage.Ask> questions = new ArrayBlockingQueue<>(MAX_OPEN_QUESTIONS);
    private final AtomicReference<MirrorMessage.@Nullable Ping> ping = new AtomicReference<>();
    private final AtomicReference<MirrorMessage.@Nullable Fence> fence = new AtomicReference<>();
    private volatile MirrorMessage.@Nullable Follow follow;
    private volatile long acknowledgedBytes;

    private final ApacheSession session;
    private final NextEntry next = new NextEntry();
    private final ApacheTree tree;
    private final LossCheck losses;
    private MirrorMessage.@Nullable Fenced refusedSwitch;
    private Position position = Position.NONE;
    private long sentBytes;
    private long quietSince;

    ApacheLink(
            ApacheSources sources,
            MirrorConfig config,
            String address,
            @Nullable String login,
            CopiedZnodes copied,
            MirrorLink mirror,
            SpareMemory spare) {
        this.session = new ApacheSession(this::wake, spare);
        this.tree = new ApacheTree(session, next);
        this.losses = new LossCheck(session, copied);
        this.sources = sources;
        this.config = config;
        this.address = address;
        this.login = login;
        this.mirror = mirror;
    }

    @Override
    public void send(MirrorMessage message) {
        switch (message) {
            case MirrorMessage.Follow request -> follow = request;
            case MirrorMessage.Ack ack -> acknowledgedBytes = ack.bytes();
            case MirrorMessage.Ping request -> ping.set(request);
            case MirrorMessage.Fence request -> fence.set(request);
            case MirrorMessage.Ask ask -> {
                if (!questions.offer(ask)) {
                    session.abort("too many open requests for chunks");
                }
            }
            case MirrorMessage.Refused _,
                    MirrorMessage.Batch _,
                    MirrorMessage.Heartbeat _,
                    MirrorMessage.Chunk _,
                    MirrorMessage.Fenced _ ->
                session.abort("a mirror must not send " + message.getClass().getSimpleName());
        }
        wake();
    }

    @Override
    public void close(String reason) {
        session.abort(reason);
    }

    private void wake() {
        if (work.availablePermits() == 0) {
            work.release();
        }
    }

    /** Waits for a message, an event or the end of the session. */
    private void awaitWork(long millis) throws InterruptedException {
        if (work.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
            work.drainPermits();
        }
        session.check();
    }

    /** Serves the mirror until one side ends the link. */
    void run() {
        String reason = "the link has failed: see the log of this server";
        try (session) {
            MirrorMessage.Refused refusal = serveOrExplain();
            reason = refusal.text();
            mirror.send(refusal);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("the link of mirror {} to {} has failed", config.name(), address, e);
        } finally {
            mirror.close(reason);
        }
    }

    private MirrorMessage.Refused serveOrExplain() throws InterruptedException {
        List<Auth> logins;
        try {
            logins = login == null || login.isBlank() ? List.of() : List.of(Auth.parse(login.strip()));
        } catch (IllegalArgumentException e) {
            return MirrorMessage.refusal(Reason.DENIED, String.valueOf(e.getMessage()));
        }
        try {
            session.open(address, logins);
            return serve();
        } catch (UnreadableZnodeException e) {
            sources.setRefusedPath(e.path());
            return MirrorMessage.refusal(Reason.DENIED, String.valueOf(e.getMessage()));
        } catch (LoginFailedException e) {
            return MirrorMessage.refusal(Reason.DENIED, "the login has failed: " + e.getMessage());
        } catch (ServerErrorException e) {
            return e.code() == ServerError.AUTH_FAILED
                    ? MirrorMessage.refusal(Reason.DENIED, "ZooKeeper refuses the login: check the login file")
                    : MirrorMessage.refusal(Reason.UNAVAILABLE, "ZooKeeper answers " + e.getMessage());
        } catch (NotConnectedException e) {
            // The rest of the message is advice for users of the shell.
            List<String> lines = String.valueOf(e.getMessage()).lines().limit(2).toList();
            return MirrorMessage.refusal(
                    Reason.UNAVAILABLE, lines.get(lines.size() - 1).strip().replaceFirst(";.*", ""));
        }
    }

    /** Returns only if it refuses the mirror. */
    private MirrorMessage.Refused serve() throws InterruptedException {
        MirrorMessage.Follow request = follow;
        for (; request == null; request = follow) {
            awaitWork(Long.MAX_VALUE);
        }
        position = request.lineage().last();
        MirrorMessage.Refused refusal = checkMirror();
        if (refusal != null) {
            return refusal;
        }
        session.watch();
        while (!sources.startsOver(position) && !losses.isComplete()) {
            String loss = losses.next();
            if (loss != null) {
                return refusalOf(loss);
            }
            sendHeartbeat(0);
        }
        buildIndex();
        if (!sources.take(position)) {
            return MirrorMessage.refusal(Reason.UNAVAILABLE, "another link has begun this copy");
        }
        while (true) {
            catchUp();
            MirrorMessage.Ask ask = questions.poll();
            MirrorMessage.Fence step = fence.getAndSet(null);
            if (ask != null) {
                answer(ask);
            }
            if (step != null) {
                mirror.send(answer(step));
            }
            awaitRound();
        }
    }

    private MirrorMessage.@Nullable Refused checkMirror() throws InterruptedException {
        String refused = sources.refusedPath();
        if (refused != null) {
            session.requireReadable(refused);
            sources.setRefusedPath(null);
        }
        long zxid = session.sync();
        if (!position.isNone() && position.zxid() - Math.min(position.number(), MAX_LEAD) > zxid) {
            return refusalOf("it is at zxid 0x" + Long.toHexString(zxid) + ", and the mirror has reached " + position);
        }
        if (sources.isOffered(position)) {
            return null;
        }
        // The link that copies checks all znodes. The first ones show most losses before the mirror leaves its
        // position.
        String loss = sources.startsOver(position) ? null : losses.next();
        if (loss != null) {
            return refusalOf(loss);
        }
        Position start = sources.offer(config, position, zxid);
        return new MirrorMessage.Refused(Reason.TOO_OLD, start, start, "a new session with ZooKeeper needs a new copy");
    }

    private static MirrorMessage.Refused refusalOf(String loss) {
        return MirrorMessage.refusal(
                Reason.SET_BACK,
                "ZooKeeper has lost data, or is another ensemble: " + loss
                        + ". The mirror keeps its znodes, and the I/O"
                        + " task stops. Repair ZooKeeper and run synod mirror start, or run synod mirror promote. To erase"
                        + " the data of the mirror, save it with synod backup save, and run synod mirror repair NAME --start-over --discard-branch");
    }

    private void buildIndex() throws InterruptedException {
        sync();
        while (tree.hasUnread()) {
            tree.readNext();
            // The token 0 answers no ping. The mirror is copying, so it knows that it lacks data.
            sendHeartbeat(0);
        }
    }

    /** Waits for a reason to ask the source. Events wait a moment, so that one round reads many. */
    private void awaitRound() throws InterruptedException {
        long start = System.nanoTime();
        while (ping.get() == null && questions.isEmpty() && fence.get() == null) {
            long left = ROUND_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            boolean hasChanges = session.hasChanges() || tree.hasUnread();
            if (hasChanges && left <= 0) {
                return;
            }
            awaitWork(hasChanges ? left : Long.MAX_VALUE);
        }
    }

    private void sync() throws InterruptedException {
        long before = tree.sourceZxid();
        tree.sync();
        quietSince = tree.sourceZxid() == before ? quietSince : System.nanoTime();
    }

    /** Sends all changes that had events before this call, and answers the last ping. */
    private void catchUp() throws InterruptedException {
        MirrorMessage.Ping asked = ping.getAndSet(null);
        sync();
        readUnread();
        next.flush();
        if (asked != null) {
            sendHeartbeat(asked.token());
        }
    }

    private void readUnread() throws InterruptedException {
        while (tree.hasUnread()) {
            tree.readNext();
        }
    }

    private void sendHeartbeat(long token) {
        mirror.send(new MirrorMessage.Heartbeat(token, position, System.currentTimeMillis(), tree.size(), List.of()));
    }

    /** Reads the range again. This also finds the changes that have no events: of access lists, and of the usage of quotas. */
    private void answer(MirrorMessage.Ask ask) throws InterruptedException {
        List<ZnodeRow> rows = new ArrayList<>();
        PathRange range = tree.check(ask.range(), ask.withRows() ? rows : null);
        next.flush();
        SessionRows sessions = SessionRows.NONE;
        if (ask.withRows() && range.isLast()) {
            sessions = new SessionRows(
                    true,
                    0,
                    sources.key(),
                    tree.owners().stream()
                            .filter(owner -> config.filter().hasSessions())
                            .map(owner -> item(owner, true))
                            .toList());
        }
        mirror.send(new MirrorMessage.Chunk(
                ask.id(),
                new TreeChunk(position, Lineage.EMPTY, range, tree.hash(range), ask.withRows(), rows, sessions)));
    }

    private static SessionRows.Item item(long session, boolean isOpen) {
        return new SessionRows.Item(session, isOpen ? MirrorConfig.APACHE_SESSION_MILLIS : 0, false);
    }

    /** No request can stop the writes of ZooKeeper. So the link checks that the operator has stopped them. */
    private MirrorMessage.Fenced answer(MirrorMessage.Fence request) throws InterruptedException {
        if (refusedSwitch != null && refusedSwitch.attempt() == request.attempt()) {
            return refusedSwitch;
        }
        long start = System.nanoTime();
        long firstZxid = tree.sourceZxid();
        while (!isExact() || (request.step() != SourceFence.Step.PAUSE && !alignZxids())) {
            if (System.nanoTime() - start > PATIENCE_NANOS) {
                refusedSwitch = new MirrorMessage.Fenced(
                        request.attempt(),
                        SourceFence.State.OPEN,
                        0,
                        "ZooKeeper still takes writes or new sessions: its zxid has moved from 0x"
                                + Long.toHexString(firstZxid) + " to 0x" + Long.toHexString(tree.sourceZxid())
                                + ". Close its client ports for all but the mirror, then switch again");
                return refusedSwitch;
            }
            Thread.sleep(ROUND_MILLIS);
        }
        SourceFence.State state =
                request.step() == SourceFence.Step.PAUSE ? SourceFence.State.PAUSED : SourceFence.State.FENCED;
        return new MirrorMessage.Fenced(request.attempt(), state, position.zxid(), "");
    }

    /** Returns true if all znodes were compared at one zxid, and the source has stayed at it. The mirror is then equal. */
    private boolean isExact() throws InterruptedException {
        catchUp();
        long zxid = tree.sourceZxid();
        PathRange rest = PathRange.of(Paths.ROOT);
        while (tree.sourceZxid() == zxid) {
            if (rest != null) {
                rest = tree.checkNext(rest);
            } else if (System.nanoTime() - quietSince < QUIET_NANOS) {
                awaitWork(QUIET_NANOS / 20_000_000);
            } else {
                catchUp();
                return tree.sourceZxid() == zxid;
            }
            catchUp();
        }
        return false;
    }

    /**
     * Lets ZooKeeper reach the zxid of the mirror, if that is ahead. A write-back can then tell each later write by its zxid. Returns
     * false if another client has written meanwhile.
     */
    private boolean alignZxids() throws InterruptedException {
        long zxid = position.zxid();
        session.skipZxids((int) Math.min(MAX_LEAD, zxid - tree.sourceZxid()));
        catchUp();
        return tree.sourceZxid() == zxid && position.zxid() == zxid;
    }

    /** Collects the differences for the next entry. */
    private final class NextEntry implements ApacheTree.Differences {
        private final List<ZnodeRow> rows = new ArrayList<>();
        private final Map<Long, SessionRows.Item> owners = new LinkedHashMap<>();
        private int bytes;

        @Override
        public void add(ZnodeRow row) throws InterruptedException {
            rows.add(row);
            bytes += row.bytes();
            if (bytes >= ENTRY_BYTES) {
                flush();
            }
        }

        @Override
        public void onOwner(long owner, boolean hasEphemerals) {
            if (config.filter().hasSessions()) {
                owners.put(owner, item(owner, hasEphemerals));
            }
        }

        /** Sends the entry. One without rows moves the mirror to the zxid of the source. */
        void flush() throws InterruptedException {
            if (rows.isEmpty() && owners.isEmpty() && tree.newestZxid() <= position.zxid()) {
                return;
            }
            while (sentBytes - acknowledgedBytes >= WINDOW_BYTES) {
                awaitWork(Long.MAX_VALUE);
            }
            Position to = new Position(
                    position.formation(), Math.max(position.zxid() + 1, tree.newestZxid()), position.number() + 1);
            SessionRows sessions = new SessionRows(false, 0, Bytes.EMPTY, List.copyOf(owners.values()));
            ChangeBatch batch = ChangeBatch.of(
                    position, to, List.of(ChangeEntry.of(to, System.currentTimeMillis(), 0, sessions, rows)));
            mirror.send(new MirrorMessage.Batch(batch));
            position = to;
            sentBytes += batch.bytes();
            rows.clear();
            owners.clear();
            bytes = 0;
        }
    }
}
