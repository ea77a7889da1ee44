package synod.jta;

import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.OpenEpoch;
import synod.registry.RegistryCommand;
import synod.registry.RegistryLimits;
import synod.registry.RegistryReply;
import synod.registry.Ruling;
import synod.transactions.xa.XaBranch;
import synod.transactions.xa.XaEvent;
import synod.transactions.xa.XaHost;
import synod.transactions.xa.XaSource;

/** The shared state of one manager: its epoch, its running transactions, its threads and its unsent reports. Thread-safe. */
final class TransactionRuntime implements XaHost {
    static final System.Logger LOG = System.getLogger("synod.jta");

    private static final int UNSENT_REPORTS = 100_000;
    private static final long REPORT_MILLIS = 100;
    private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int LINES_PER_PAUSE = 20;

    final TransactionSettings settings;
    final ScanResults scans;
    final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1, threads("timer"));

    /** Runs rollbacks after timeouts, which can block. The limit of running transactions also limits its threads. */
    final ExecutorService reapers = Executors.newCachedThreadPool(threads("reaper"));

    private final RegistryConnection registry;
    private final ThreadPoolExecutor callers;
    private final ScheduledThreadPoolExecutor reporter = new ScheduledThreadPoolExecutor(1, threads("reporter"));
    private final BlockingQueue<RegistryCommand.Progress> unsent = new LinkedBlockingQueue<>(UNSENT_REPORTS);
    private final List<RegistryCommand.Progress> sending = new ArrayList<>();
    private final Map<XaEvent, LongAdder> counts = new EnumMap<>(XaEvent.class);
    private final Map<XaEvent, Integer> lines = new EnumMap<>(XaEvent.class);
    private final Object opening = new Object();
    private final Set<GlobalId> running = new HashSet<>();
    private long linesSinceNanos = System.nanoTime();
    private long lastSequence;
    private String instance;
    private volatile OpenEpoch epoch = new OpenEpoch(EpochId.NONE, "", 0);
    private volatile EpochId closedEpoch = EpochId.NONE;
    private volatile Runnable wakeRecovery = () -> {};

    TransactionRuntime(TransactionSettings settings, RegistryConnection registry) {
        this.settings = settings;
        this.scans = new ScanResults(settings.recoveryInterval());
        this.registry = registry;
        this.instance = settings.instance();
        this.callers = new ThreadPoolExecutor(
                0,
                Math.max(1, settings.parallelCalls()),
                1,
                TimeUnit.MINUTES,
                new SynchronousQueue<>(),
                threads("xa"),
                (task, full) -> task.run());
        timers.setRemoveOnCancelPolicy(true);
        for (XaEvent event : XaEvent.values()) {
            counts.put(event, new LongAdder());
        }
    }

    /** A thread serves all callers, so it takes neither variables nor the class loader from the one that needs it first. */
    static ThreadFactory threads(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(null, task, "synod-jta-" + name, 0, false);
            thread.setContextClassLoader(loader);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Opens the first epoch, and returns false if that has failed. */
    boolean start(Runnable wake) {
        wakeRecovery = wake;
        Future<?> unused =
                reporter.scheduleWithFixedDelay(this::sendReports, REPORT_MILLIS, REPORT_MILLIS, TimeUnit.MILLISECONDS);
        return !epoch().equals(EpochId.NONE);
    }

    /** Returns the epoch for new transactions. Without the ensemble that is the old one, which is enough for one phase. */
    EpochId epoch() {
        if (isEpochOver() && registry.isConnected()) {
            synchronized (opening) {
                try (var _ = new Uninterrupted()) {
                    if (isEpochOver() && registry.join(wakeRecovery)) {
                        open();
                    }
                }
            }
        }
        return epoch.id();
    }

    private boolean isEpochOver() {
        OpenEpoch now = epoch;
        return now.id().equals(closedEpoch) || now.session() != registry.session();
    }

    private void open() {
        RegistryReply reply = registry.call(new RegistryCommand.Open(instance, new SecureRandom().nextLong()));
        if (reply != null && !reply.epochs().isEmpty()) {
            epoch = reply.epochs().get(0);
            // With the same name in its next epoch, this manager and its successor would close each other's epochs for
            // ever.
            instance = UUID.randomUUID().toString();
            LOG.log(Level.DEBUG, "realm " + realm() + ": opened epoch " + epoch.id());
        }
    }

    void onEpochClosed(EpochId id) {
        if (id.equals(epoch.id())) {
            closedEpoch = id;
        }
    }

    /** Admits a transaction; returns null if too many are running. */
    @Nullable
    GlobalId begin() {
        EpochId current = epoch();
        synchronized (running) {
            if (running.size() >= settings.maxActive()) {
                return null;
            }
            GlobalId id = new GlobalId(current, ++lastSequence);
            running.add(id);
            return id;
        }
    }

    void end(GlobalId id, boolean needsRecovery) {
        synchronized (running) {
            running.remove(id);
        }
        if (needsRecovery) {
            wakeRecovery.run();
        }
    }

    int active() {
        synchronized (running) {
            return running.size();
        }
    }

    /** Returns a test for the transactions that run now or begin later. */
    Predicate<GlobalId> runningOrLater(EpochId own) {
        synchronized (running) {
            Set<GlobalId> now = Set.copyOf(running);
            long last = lastSequence;
            return id -> now.contains(id) || (id.epoch().equals(own) && id.sequence() > last);
        }
    }

    @Override
    public String realm() {
        return settings.realm();
    }

    @Override
    public boolean isConnected() {
        return registry.isConnected();
    }

    /** Returns true if a transaction should not wait for the ensemble any more. */
    boolean isLongGone() {
        return registry.isLongGone();
    }

    @Override
    public @Nullable RegistryReply call(RegistryCommand command) {
        RegistryReply reply = registry.call(command);
        if (reply != null
                && (reply.rulings().contains(Ruling.FENCED) || reply.rulings().contains(Ruling.UNKNOWN))) {
            if (command instanceof RegistryCommand.Decide decide) {
                onEpochClosed(decide.id().epoch());
            } else if (command instanceof RegistryCommand.Delegate delegate) {
                onEpochClosed(delegate.id().epoch());
            }
        }
        return reply;
    }

    @Override
    public void reportLater(RegistryCommand.Progress progress) {
        if (!unsent.offer(progress)) {
            note(
                    XaEvent.BRANCH_LEFT,
                    "too many unsent reports. Recovery checks transaction " + progress.id() + " again");
        }
    }

    /** Sends the collected reports, until the ensemble does not answer. */
    void sendReports() {
        synchronized (sending) {
            unsent.drainTo(sending, RegistryLimits.PAGE - sending.size());
            while (!sending.isEmpty()
                    && registry.call(new RegistryCommand.Report(epoch.id(), List.copyOf(sending))) != null) {
                boolean wasFull = sending.size() == RegistryLimits.PAGE;
                sending.clear();
                unsent.drainTo(sending, wasFull || unsent.size() > RegistryLimits.PAGE ? RegistryLimits.PAGE : 0);
            }
        }
    }

    @Override
    public void forEach(List<XaBranch> branches, Consumer<XaBranch> action) {
        if (branches.size() < 2 || settings.parallelCalls() == 0) {
            branches.forEach(action);
            return;
        }
        CompletableFuture<?>[] others = branches.stream()
                .skip(1)
                .map(branch -> CompletableFuture.runAsync(() -> action.accept(branch), callers))
                .toArray(CompletableFuture<?>[]::new);
        try {
            action.accept(branches.get(0));
        } finally {
            CompletableFuture.allOf(others).join();
        }
    }

    @Override
    public void note(XaEvent event, String detail) {
        Objects.requireNonNull(counts.get(event)).increment();
        if (event.isLogged()) {
            boolean isProgress = event == XaEvent.RECOVERED_COMMIT
                    || event == XaEvent.RECOVERED_ROLLBACK
                    || event == XaEvent.FINISHED_BY_ABSENCE;
            Level level = event == XaEvent.HEURISTIC
                    ? Level.ERROR
                    : isRepeated(event) ? Level.DEBUG : isProgress ? Level.INFO : Level.WARNING;
            LOG.log(
                    level,
                    "realm " + realm() + ": "
                            + event.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + detail);
        }
    }

    @Override
    public String onScanFailed(XaSource source, Exception cause) {
        ScanFailure failure = ScanFailure.of(cause);
        scans.onFailed(source.name(), failure.forStatus(), System.nanoTime());
        return failure.forLog();
    }

    private boolean isRepeated(XaEvent event) {
        synchronized (lines) {
            if (System.nanoTime() - linesSinceNanos > LOG_PAUSE_NANOS) {
                linesSinceNanos = System.nanoTime();
                lines.clear();
            }
            return lines.merge(event, 1, Integer::sum) > LINES_PER_PAUSE;
        }
    }

    Map<XaEvent, Long> counts() {
        Map<XaEvent, Long> copy = new EnumMap<>(XaEvent.class);
        counts.forEach((event, count) -> copy.put(event, count.sum()));
        return Collections.unmodifiableMap(copy);
    }

    /** Ends the epoch and the session. Other managers then recover the transactions that are still running. */
    void close() {
        reporter.shutdown();
        sendReports();
        registry.call(new RegistryCommand.Close(epoch.id()));
        registry.close();
        // The timeouts of running transactions stay in force, so idle reapers end by themselves.
        timers.shutdown();
        callers.shutdown();
    }
}
