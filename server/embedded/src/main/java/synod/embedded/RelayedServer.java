package synod.embedded;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.Feature;
import synod.feature.FeatureContext;
import synod.feature.OpenFeature;
import synod.feature.locks.LocksFeature;
import synod.kernel.HostPort;
import synod.server.Features;
import synod.server.Server;
import synod.server.config.ServerConfiguration;
import synod.server.loop.NodeView;
import synod.server.process.ExitCode;
import synod.server.process.HostEnvironment;

/** One server behind its relays, through all its restarts. */
final class RelayedServer {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final HostEnvironment ENVIRONMENT = new HostEnvironment(UnsyncedDisk::new, System::currentTimeMillis)
            .withPeerAddress(new HostPort(Relay.HOST, 0));

    private record Run(Server server, FeatureContext parts) {}

    private final int number;
    private final Relay clients;
    private final @Nullable Relay peers;
    private final List<Relay> locks = new CopyOnWriteArrayList<>();
    private final PeerNetwork network;
    private final Consumer<IllegalStateException> failures;
    private final ServerConfiguration configuration;
    private @Nullable Run run;

    /** The event loop of a paused server waits for it. */
    private @Nullable CompletableFuture<Boolean> endOfPause;

    private boolean isClosed;

    /**
     * @param peers null for a standalone server
     * @param failures receives the errors that would end a server process, on a thread of the server
     */
    RelayedServer(
            int number,
            ServerConfiguration configuration,
            Relay clients,
            @Nullable Relay peers,
            PeerNetwork network,
            Consumer<IllegalStateException> failures) {
        this.number = number;
        this.configuration = configuration;
        this.clients = clients;
        this.peers = peers;
        this.network = network;
        this.failures = failures;
    }

    int number() {
        return number;
    }

    int port() {
        return clients.port();
    }

    String connectString() {
        return Relay.HOST + ":" + port();
    }

    /** Adds a relay for the lock port, before the first start. */
    void addLockRelay(Relay relay) {
        locks.add(relay);
    }

    /** Kills the server if it runs, and starts it. It does not serve clients yet. */
    synchronized void restart() {
        if (isClosed) {
            throw new IllegalStateException("server " + number + " is closed");
        }
        kill();
        AtomicReference<FeatureContext> opened = new AtomicReference<>();
        AtomicInteger lockPort = new AtomicInteger();
        Features features = featuresWithRelayedLocks(lockPort::set).with(context -> {
            opened.set(context);
            return OpenFeature.OFF;
        });
        network.onStarted(number);
        try {
            Server server = Server.start(configuration, features, this::onFatalError, ENVIRONMENT);
            FeatureContext parts = Objects.requireNonNull(opened.get());
            run = new Run(server, parts);
            clients.open(server.clientPort());
            locks.forEach(relay -> relay.open(lockPort.get()));
            if (peers != null) {
                peers.open(parts.node().peerPort());
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException("server " + number + " cannot start: " + e.getMessage(), e);
        }
    }

    /** A server without a lock port loads no class of gRPC. */
    private static Features featuresWithRelayedLocks(IntConsumer onOpened) {
        Feature relayed = new LocksFeature(() -> new RelayedGateway(onOpened));
        return new Features(Features.ALL.all().stream()
                .map(feature -> feature instanceof LocksFeature ? relayed : feature)
                .toList());
    }

    /** Takes no lock of this object, because its holder may wait for the calling thread. */
    private void onFatalError(ExitCode code, String line, @Nullable Throwable cause) {
        String message = "server " + number + " has failed with exit code " + code.code() + ": " + line;
        log.error("{}", message, cause);
        failures.accept(new IllegalStateException(message, cause));
        disconnect();
    }

    private void disconnect() {
        clients.cut();
        locks.forEach(Relay::cut);
        network.onCrashed(number);
        if (peers != null) {
            peers.cut();
        }
    }

    synchronized void kill() {
        // Disconnect first: a crashed server sends nothing more.
        disconnect();
        resume();
        Run last = run;
        run = null;
        if (last != null) {
            // Stop the node first, or it would try to hand the leadership over.
            last.parts().host().stop();
            last.server().close();
        }
    }

    /** Kills the server for good. */
    synchronized void close() {
        isClosed = true;
        kill();
    }

    synchronized void pause() {
        if (run == null) {
            throw new IllegalStateException("server " + number + " does not run");
        }
        if (endOfPause == null) {
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            run.parts().loop().execute(() -> {
                begun.complete(true);
                end.join();
            });
            endOfPause = end;
            begun.join();
        }
    }

    synchronized void resume() {
        if (endOfPause != null) {
            endOfPause.complete(true);
            endOfPause = null;
        }
    }

    /** Returns true if the server runs and is not paused. */
    synchronized boolean isActive() {
        return run != null && endOfPause == null;
    }

    /** Runs a function on the event loop and returns its result; null if the server is not active. */
    synchronized <T> @Nullable T ask(Function<NodeView, @Nullable T> question) {
        return endOfPause == null ? askAfterPause(question) : null;
    }

    /** Does the same as {@link #ask}, but waits for the end of a pause. */
    <T> @Nullable T askAfterPause(Function<NodeView, @Nullable T> question) {
        CompletableFuture<@Nullable T> answer;
        synchronized (this) {
            if (run == null) {
                return null;
            }
            FeatureContext parts = run.parts();
            answer = CompletableFuture.supplyAsync(() -> question.apply(parts.node()), parts.loop());
        }
        return answer.join();
    }
}
