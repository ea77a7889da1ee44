package synod.server.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;
import synod.replica.port.LimitedConnection;
import synod.replica.port.PortHost;
import synod.replica.port.RequestLimits;
import synod.replica.port.RequestMemory;
import synod.replica.port.Throttle;
import synod.server.gateway.stats.ArrivalPool;
import synod.server.gateway.stats.GatewayStats;
import synod.server.gateway.stats.OpenRequest;
import synod.server.gateway.stats.RequestTimes;
import synod.server.loop.ClientEvents;
import synod.server.loop.Clients;
import synod.server.metrics.Latencies;
import synod.server.net.FrameCutter;
import synod.server.net.MalformedFrameException;
import synod.server.net.PortQuota;
import synod.server.net.Sockets;
import synod.server.process.RateLimitedLog;
import synod.server.process.StallHistory;
import synod.service.zookeeper.SaslStep;
import synod.tree.Identity;

/**
 * Port for clients. Only the event loop may call these methods, except {@link #start} and {@link #stopAccepting}.
 *
 * <p>The gateway stops reading a connection that keeps sending behind a backlog of replies, and while {@link RequestMemory} has no
 * room for it. The replica limits the unsent bytes, which it sees through {@link #backlog}.
 */
public final class ClientGateway implements Clients {
    private static final Logger log = LoggerFactory.getLogger("clients");
    private static final long LOG_INTERVAL_NANOS = 10_000_000_000L;

    private final Sockets sockets;
    private final GatewaySettings settings;
    private final ClientEvents events;
    private final FourLetterWords words;
    private final FourLetterData data;
    private final Latencies latencies = new Latencies();
    private final GatewayStats counters = new GatewayStats();
    private final RequestTimes times = new RequestTimes();
    private @Nullable TrafficSampler traffic;
    private final ConnectionTable connections = new ConnectionTable();
    private final ArrivalPool arrivals = new ArrivalPool();
    private final ConnectionLimits limits;
    private final RateLimitedLog lineLimit = new RateLimitedLog(LOG_INTERVAL_NANOS);
    private final ClientListeners listeners;
    private final PendingFlushes flushes = new PendingFlushes();
    private final UnsentBytes unsent = new UnsentBytes(connections);
    private final RequestLimits requests;
    private SlowRequests slowRequests = new SlowRequests(0, new StallHistory(), 0);

    /** True while the throttle passes on requests that have waited. */
    private boolean isReleasing;

    private int outstanding;
    private final @Nullable PendingLogins logins;
    private @Nullable FrameCutter spareCutter;

    /** Creates a gateway without TLS and SASL. */
    public ClientGateway(Sockets sockets, GatewaySettings settings, ClientEvents events, FourLetterData data) {
        this(sockets, settings, null, null, events, data);
    }

    /**
     * Creates a gateway that does not listen yet.
     *
     * @param secure the settings for TLS; null for none
     * @param sasl the settings for SASL logins; null for none
     * @param data the data for four-letter commands that the gateway does not know itself
     */
    public ClientGateway(
            Sockets sockets,
            GatewaySettings settings,
            @Nullable SecurePort secure,
            @Nullable SaslPort sasl,
            ClientEvents events,
            FourLetterData data) {
        this.sockets = sockets;
        this.settings = settings;
        this.events = events;
        this.data = data;
        this.limits = new ConnectionLimits(settings, counters, this::warn);
        this.listeners = new ClientListeners(this, sockets, settings, secure, limits);
        this.requests = new RequestLimits(
                RequestMemory.Sizes.of(settings.maxOutstandingBytes(), settings.maxBatchBytes()),
                settings.throttle(),
                new Host(),
                System.nanoTime());
        this.words = new FourLetterWords(this, data, sockets.loop());
        this.logins = sasl == null ? null : new PendingLogins(sasl, sockets.loop(), this::onLoginStep);
    }

    /** Sets the part of this port in the connections of the process. Call it before {@link #start}. */
    public void use(PortQuota quota) {
        limits.use(quota);
    }

    /** Returns the source of the gateway's data for the admin server. */
    public GatewayReport report(FourLetterData data) {
        return new GatewayReport(this, data);
    }

    /**
     * Starts to listen. Not for the event loop.
     *
     * @return the ports, which are new if the configuration has port 0
     * @throws IOException if an address is in use or does not belong to this machine
     */
    public OpenPorts start() throws IOException {
        return listeners.start();
    }

    /** Stops accepting connections. The open ones stay. Not for the event loop. */
    public void stopAccepting() {
        listeners.stop();
    }

    /**
     * Runs requests in a new session, as if a client had sent them.
     *
     * @param requests frames with their lengths and with positive xids
     * @param then receives the reply to the connect request and the further replies, up to the end of the connection
     */
    public void sendLocally(InetAddress from, List<Identity> identities, Bytes requests, Consumer<List<Bytes>> then) {
        ClientAddress clientAddress = limits.admit(from);
        if (clientAddress == null) {
            then.accept(List.of());
        } else {
            ClientConnection local =
                    add(clientAddress, 0, made -> new LocalSocket(sockets.loop(), made, requests, then));
            ((LocalSocket) local.socket()).start(identities);
        }
    }

    ClientConnection add(ClientAddress clientAddress, int port, ClientConnection.SocketFactory<?> socket) {
        ClientConnection connection = new ClientConnection(this, socket, connections.nextNumber(), clientAddress, port);
        connections.put(connection.number(), connection);
        return connection;
    }

    private void warn(String subject, String line, Object first, Object second) {
        long omitted = lineLimit.allows(subject, System.nanoTime());
        if (omitted >= 0) {
            log.warn(line + (omitted > 0 ? " (" + omitted + " similar lines omitted)" : ""), first, second);
        }
    }

    /** Closes connections that have had no session for too long. */
    void sweep() {
        long oldest = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(settings.handshakeTimeoutMillis());
        connections.forEach(connection -> {
            if (connection.isSessionless() && connection.stats().establishedNanos() - oldest <= 0) {
                counters.onSessionlessEnded();
                connection.closeNow();
            }
        });
    }

    @Override
    public void reply(long connection, byte[] buffer, int offset, int length) {
        ClientConnection open = connections.find(connection);
        if (open != null) {
            open.reply(buffer, offset, length);
            flushes.onReply(length);
        }
    }

    @Override
    public void close(long connection, CloseReason reason) {
        ClientConnection open = connections.find(connection);
        if (open != null) {
            log.debug("closing {}: {}", open, reason.text());
            if (reason == CloseReason.AUTHENTICATION_FAILED) {
                counters.onAuthenticationFailed();
            }
            if (reason == CloseReason.NOT_READING) {
                open.closeNow();
            } else {
                open.closeAfterReplies(reason);
            }
        }
    }

    @Override
    public void resumeSending(long connection) {
        ClientConnection open = connections.find(connection);
        if (open != null) {
            open.scheduleFlush();
        }
    }

    @Override
    public ReplyBacklog backlog() {
        return unsent;
    }

    @Override
    public void setReading(long connection, boolean on) {
        ClientConnection open = connections.find(connection);
        if (open != null) {
            open.setReading(on);
        }
    }

    @Override
    public void logIn(long connection, Bytes token) {
        PendingLogins pending = logins;
        if (pending == null) {
            throw new IllegalStateException("SASL is not configured");
        }
        pending.onToken(connection, token);
    }

    private void onLoginStep(long number, SaslStep step, String failure) {
        ClientConnection connection = connections.find(number);
        if (connection == null) {
            return;
        }
        if (step.outcome() == SaslStep.Outcome.FAILED) {
            warn("login", "SASL login failed for the client at {}: {}", connection.address(), failure);
        }
        events.onSaslStep(number, step);
    }

    @Override
    public void closeAll() {
        connections.forEach(ClientConnection::closeNow);
    }

    @Override
    public void flushReplies() {
        flushes.flush();
    }

    @Override
    public void flush() {
        flushes.flush();
        isReleasing = true;
        requests.endOfTurn(events.now());
        isReleasing = false;
    }

    /** Sets the log of slow requests. Call it before {@link #start}. */
    public void use(SlowRequests slowLog) {
        slowRequests = slowLog;
    }

    SlowRequests slowRequests() {
        return slowRequests;
    }

    /** Records that a request starts after a wait, for a rate limit or else for a busy server. */
    public void onLateStart(long connection, Bytes frame, boolean isRateLimited) {
        ClientConnection open = connections.find(connection);
        if (open != null) {
            open.stats().onLateStart(frame, new OpenRequest.LateStart(events.now(), isRateLimited));
        }
    }

    @Nullable
    String loginOf(long connection) {
        return data.loginOf(connection);
    }

    FourLetterWords words() {
        return words;
    }

    boolean answerCommand(ClientConnection connection, int first) {
        return words.answer(connection, word(first), first);
    }

    void answerArgument(ClientConnection connection, int first, long argument) {
        words.answerArgument(connection, word(first), argument);
    }

    private static String word(int first) {
        byte[] bytes = {(byte) (first >> 24), (byte) (first >> 16), (byte) (first >> 8), (byte) first};
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private boolean admitsConnect(Bytes request) {
        boolean isAdmitted = throttle().admitsConnect(request, events.now());
        times.addTokenDeficit(throttle().tokenDeficit());
        return isAdmitted;
    }

    /** Returns true if the request may be processed. Otherwise the caller closes the connection. */
    boolean admits(ClientConnection connection, Bytes body, boolean isConnect) {
        if (isConnect && !admitsConnect(body)) {
            warn(
                    "throttled",
                    "closed a connection from {}: {}",
                    connection.address(),
                    "too many clients connect at once");
            return false;
        }
        if (!throttle().admits(body.length())) {
            warn("large", "closed a connection from {}: {}", connection.address(), "too many large requests at once");
            return false;
        }
        return true;
    }

    /** Runs a slow task on another thread and passes its result to the event loop. */
    void runInBackground(Supplier<String> slow, Consumer<String> then) {
        words.background().execute(() -> {
            String text = slow.get();
            sockets.loop().execute(() -> then.accept(text));
        });
    }

    /** Runs a task on the event loop, after the present one. */
    void runLater(Runnable task) {
        sockets.loop().execute(task);
    }

    void flushLater(ClientConnection connection) {
        flushes.add(connection);
    }

    RequestMemory requests() {
        return requests.memory();
    }

    UnsentBytes unsent() {
        return unsent;
    }

    /** Returns the memory of the requests in process; 1 is its limit. */
    double requestMemory() {
        return (double) requests().bytes() / settings.maxOutstandingBytes();
    }

    /** Counts a complete request and passes it to the throttle. */
    void onReceived(ClientConnection connection, Bytes body, boolean isConnect) {
        counters.onFrame(body.length(), isConnect);
        outstanding++;
        requests.onRequest(connection, body, events.now());
    }

    void onAnswered(ClientConnection connection, long nanos, int length) {
        counters.onSent();
        outstanding--;
        requests.onAnswered(connection, length);
        latencies.add(nanos);
    }

    void onNotification() {
        counters.onSent();
    }

    void onMalformed(ClientConnection connection, MalformedFrameException e) {
        String limit = connection.isKeeperClient()
                ? ". Raise jute.maxbuffer, or let ClickHouse send single reads with synod.keeper.disabledFlags=multi_read"
                : ". jute.maxbuffer sets the maximum";
        String advice = e.isTooLong() ? limit : "";
        warn("malformed", "closed a connection from {}: {}", connection.address(), e.getMessage() + advice);
    }

    void onTlsFailure(ClientConnection connection, String reason) {
        warn("tls " + reason, "closed a connection from {}: TLS handshake failed: {}", connection.address(), reason);
    }

    void onFailure(ClientConnection connection, Throwable cause) {
        log.warn("closed a connection from {} after an unexpected error", connection.address(), cause);
    }

    void onGone(ClientConnection connection) {
        slowRequests.onEnd(connection, System.nanoTime(), false);
        connections.remove(connection.number());
        limits.onClosed(connection.clientAddress());
        requests.onGone(connection);
        if (logins != null) {
            logins.forget(connection.number());
        }
        outstanding -= connection.stats().outstanding();
        if (connection.isKnown()) {
            events.onClientGone(connection.number());
        }
    }

    /** Returns a cutter without pending bytes. Return it with {@link #takeBack} when it is between frames again. */
    FrameCutter lendCutter(int minFrameBytes) {
        FrameCutter spare = spareCutter;
        spareCutter = null;
        return spare != null ? spare : new FrameCutter(4, minFrameBytes, settings.maxFrameBytes());
    }

    void takeBack(FrameCutter cutter) {
        spareCutter = cutter;
    }

    ConnectionLimits limits() {
        return limits;
    }

    ArrivalPool arrivals() {
        return arrivals;
    }

    GatewaySettings settings() {
        return settings;
    }

    ClientEvents events() {
        return events;
    }

    long wallMillis() {
        return System.currentTimeMillis();
    }

    /** Returns the durations of requests. Any thread may read them. */
    public RequestTimes times() {
        return times;
    }

    /** Begins or ends the samples of the requests. Call it before {@link #start} or on the event loop. */
    public void setSampling(boolean isOn) {
        if (isOn != (traffic != null)) {
            traffic = isOn ? new TrafficSampler(System.nanoTime()) : null;
        }
    }

    /** Returns the samples, or null if the gateway takes none. For the event loop only. */
    public @Nullable TrafficSampler traffic() {
        return traffic;
    }

    GatewayStats counters() {
        return counters;
    }

    Throttle throttle() {
        return requests.throttle();
    }

    int outstanding() {
        return outstanding;
    }

    Latencies latencies() {
        return latencies;
    }

    ConnectionTable connections() {
        return connections;
    }

    void resetStats() {
        counters.reset();
        latencies.reset();
    }

    /** Resets the minimum, average and maximum time to answer a request. For the event loop only. */
    public void resetLatency() {
        latencies.reset();
    }

    /** Resets only the maximum. For the event loop only. */
    public void resetMaxLatency() {
        latencies.resetMax();
    }

    void resetConnectionStats() {
        connections.forEach(connection -> connection.stats().reset());
    }

    private final class Host implements PortHost {
        private final SplittableRandom random = new SplittableRandom();

        @Override
        public void pass(long connection, Bytes frame) {
            if (isReleasing) {
                onLateStart(connection, frame, false);
            }
            events.onClientFrame(connection, frame);
        }

        @Override
        public void passLate(long connection, Bytes frame) {
            onLateStart(connection, frame, false);
            events.onLateClientFrame(connection, frame);
        }

        @Override
        public void forEachConnection(Consumer<LimitedConnection> visitor) {
            connections.forEach(visitor::accept);
        }

        @Override
        public void closeForMemory(long number, String reason) {
            ClientConnection connection = connections.find(number);
            if (connection != null) {
                counters.onClosedForMemory();
                warn("memory", "closed a connection from {}: {}", connection.address(), reason + memoryLimit());
                connection.closeNow();
            }
        }

        @Override
        public void reportWaitForMemory(long number, int length) {
            ClientConnection connection = connections.find(number);
            if (connection != null) {
                String reason = "earlier requests leave no room for its " + length + " bytes";
                warn("memory wait", "a request from {} waits: {}", connection.address(), reason + memoryLimit());
            }
        }

        private String memoryLimit() {
            return ". Requests may use " + (settings.maxOutstandingBytes() >> 10) + " KiB, which follows from -Xmx";
        }

        // Ignore the future: the task ends with the event loop.
        @SuppressWarnings("FutureReturnValueIgnored")
        @Override
        public void runAfter(int millis, Runnable task) {
            sockets.loop().schedule(task, millis, TimeUnit.MILLISECONDS);
        }

        @Override
        public double random() {
            return random.nextDouble();
        }
    }
}
