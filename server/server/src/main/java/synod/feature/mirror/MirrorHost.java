package synod.feature.mirror;

import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.journal.Disk;
import synod.server.disk.FileDisk;
import synod.server.loop.MirrorInputs;
import synod.server.metrics.MetricsSink;
import synod.server.net.Sockets;
import synod.server.process.HostEnvironment;
import synod.server.process.SpareMemory;
import synod.server.security.Tls;
import synod.service.mirror.state.MirrorConfig;
import synod.service.mirror.tasks.MirrorLink;
import synod.service.mirror.tasks.MirrorPort;
import synod.service.mirror.tasks.MirrorPort.Folder;
import synod.service.mirror.tasks.MirrorSettings;
import synod.service.mirror.tasks.ShippingStatus;

/** The network and the disks of log shipping on one server. It outlives the replicas, which get a port each. */
final class MirrorHost implements MirrorInputs.Host, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger("mirror");
    private static final int CLOSE_SECONDS = 5;

    /** A folder and its thread. The queue needs no limit, because each task waits for its last results. */
    private record LogFolder(FileDisk disk, ExecutorService thread) {
        static LogFolder of(FileDisk disk, String name) {
            return new LogFolder(disk, Executors.newSingleThreadExecutor(work -> {
                Thread thread = new Thread(work, "synod-" + name);
                thread.setDaemon(true);
                return thread;
            }));
        }

        void close() {
            thread.shutdown();
            try {
                if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                    log.warn("stopping without the last writes of log shipping: the disk does not answer");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            disk.close();
        }
    }

    private final MirrorHostSettings settings;
    private final HostEnvironment environment;
    private final SpareMemory spare;
    private final Supplier<SourceDialer> dialers;
    private final LogFolder changes;
    private final LogFolder relay;
    private volatile @Nullable SourceDialer dialer;
    private volatile @Nullable MirrorInputs inputs;
    private volatile @Nullable ShippingStatus status;

    /**
     * Opens the folders.
     *
     * @param folder the parent of the folders for the change log and the relay logs
     * @param tls the stores for sources with TLS; null if this server has none
     * @param spare lends the memory for first copies, and for the index of a source that is Apache ZooKeeper
     * @throws synod.journal.DiskFailureException if a folder cannot be opened
     */
    MirrorHost(
            MirrorHostSettings settings,
            Path folder,
            Sockets.Kind transport,
            @Nullable Tls tls,
            HostEnvironment environment,
            SpareMemory spare) {
        this.spare = spare;
        this.settings = settings;
        this.environment = environment;
        this.dialers = () -> new SourceDialer(transport, settings.logins(), tls, spare);
        this.changes = LogFolder.of(FileDisk.open(folder.resolve("changes")), "changes");
        this.relay = LogFolder.of(FileDisk.open(folder.resolve("relay")), "relay");
    }

    /** Returns true if the last link of a whole mirror was to a server that sends its lock files in a switch. */
    boolean sourceSendsLockFiles() {
        SourceDialer present = dialer;
        return present != null && present.sourceSendsLockFiles();
    }

    /** Returns the memory for second copies of the tree, which the routes of the admin port share with the mirrors. */
    SpareMemory spareMemory() {
        return spare;
    }

    @Override
    public MirrorPort open(MirrorInputs ofReplica) {
        inputs = ofReplica;
        return new MirrorPort() {
            @Override
            public MirrorSettings settings() {
                return settings.limits();
            }

            @Override
            public MirrorLink dial(MirrorConfig config, String address, MirrorLink receiver) {
                SourceDialer present = Objects.requireNonNullElseGet(dialer, dialers);
                dialer = present;
                return present.dial(config, address, ofReplica, receiver);
            }

            @Override
            public <T> void onDisk(Folder folder, Function<Disk, T> work, Consumer<T> then) {
                LogFolder files = folder == Folder.CHANGES ? changes : relay;
                files.thread.execute(() -> {
                    try {
                        T result = work.apply(environment.disks().apply(files.disk));
                        ofReplica.take(replica -> then.accept(result));
                    } catch (RuntimeException e) {
                        // The work handles failures of the disk, so this is a bug. The event loop ends the process.
                        ofReplica.take(replica -> {
                            throw e;
                        });
                    }
                });
            }
        };
    }

    /** Returns the way to the present replica; null if no replica with Multi-Paxos has started. */
    @Nullable
    MirrorInputs inputs() {
        return inputs;
    }

    /** Asks for new figures for {@link #write}. Any thread may call it. */
    void refresh() {
        MirrorInputs present = inputs;
        if (present != null) {
            present.take(replica -> status = replica.mirrors().status());
        }
    }

    /** Writes the metrics of the last {@link #refresh}. Any thread may call it. */
    void write(MetricsSink text) {
        ShippingStatus last = status;
        if (last != null) {
            MirrorMetrics.write(text, last);
        }
    }

    /** Closes the links to sources and the folders. Call it after the replica has stopped, and not on an event loop. */
    @Override
    public void close() {
        SourceDialer open = dialer;
        if (open != null) {
            open.close();
        }
        changes.close();
        relay.close();
    }

    /** Returns the highest lag of the last {@link #refresh} in milliseconds; null if no mirror runs on this server. */
    @Nullable
    Long lagMillis() {
        ShippingStatus last = status;
        return last == null
                ? null
                : MirrorMetrics.following(last).stream()
                        .map(mirror -> mirror.lag().millis())
                        .max(Long::compare)
                        .orElse(null);
    }
}
