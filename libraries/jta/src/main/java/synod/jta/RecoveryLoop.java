package synod.jta;

import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.transactions.xa.BranchXid;
import synod.transactions.xa.XaRecovery;

/** Runs recovery passes on its own thread: at intervals, sooner while work is left, and at once when a manager comes or goes. */
final class RecoveryLoop {
    private static final long FIRST_RETRY_MILLIS = 250;
    private static final long SMALLEST_PAUSE_MILLIS = 50;
    private static final long CLOSING_MILLIS = 5_000;

    /** A connection that must stay open while its branch may be prepared (rule J2). */
    private record Parked(BranchXid xid, NamedXaResource owner) {}

    private final TransactionRuntime runtime;
    private final Map<String, RecoverableResource> resources = new ConcurrentHashMap<>();
    private final Set<Parked> parked = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Boolean> wakeUp = new ArrayBlockingQueue<>(1);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = TransactionRuntime.threads("recovery").newThread(this::run);
    private volatile XaRecovery.Summary last = new XaRecovery.Summary(false, true, 0, 0, 0, Map.of());

    RecoveryLoop(TransactionRuntime runtime) {
        this.runtime = runtime;
    }

    void start() {
        thread.start();
    }

    RecoverableResource add(RecoverableResource resource) {
        String chosen = runtime.settings.fingerprints().get(resource.name());
        if (chosen != null) {
            resource.identifyBy(chosen);
        }
        if (resources.putIfAbsent(resource.name(), resource) != null) {
            throw new IllegalArgumentException(
                    "a resource with the name " + resource.name() + " is registered already");
        }
        wake();
        return resource;
    }

    boolean has(RecoverableResource resource) {
        return resource.equals(resources.get(resource.name()));
    }

    void park(BranchXid xid, NamedXaResource owner) {
        parked.add(new Parked(xid, owner));
    }

    void wake() {
        boolean unused = wakeUp.offer(true);
    }

    XaRecovery.Summary last() {
        return last;
    }

    Map<String, RecoveryStatus> status() {
        boolean isConnected = closing.getCount() > 0 && runtime.isConnected();
        Map<String, RecoveryStatus> status = new TreeMap<>();
        resources.forEach((name, resource) -> {
            if (resource.markers() == null) {
                status.put(name, runtime.scans.status(name, isConnected, System.nanoTime()));
            }
        });
        return Collections.unmodifiableMap(status);
    }

    private void run() {
        long interval = runtime.settings.recoveryInterval().toMillis();
        long retry = FIRST_RETRY_MILLIS;
        while (closing.getCount() > 0) {
            try {
                // The pause lets the application register all its resources, and limits the rate of passes.
                if (closing.await(SMALLEST_PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
                wakeUp.clear();
                boolean isSettled = resources.isEmpty() || tryPass();
                // A driver can leave an interrupt behind, which must not shorten the pause.
                Thread.interrupted();
                long pause = isSettled ? interval : Math.min(interval, retry);
                boolean isWoken =
                        wakeUp.poll(pause - ThreadLocalRandom.current().nextLong(pause / 4 + 1), TimeUnit.MILLISECONDS)
                                != null;
                retry = isSettled || isWoken ? FIRST_RETRY_MILLIS : Math.min(interval, 2 * retry);
            } catch (InterruptedException e) {
                TransactionRuntime.LOG.log(Level.DEBUG, "recovery ignores an interrupt, and runs until close", e);
            }
        }
    }

    private boolean tryPass() {
        try {
            XaRecovery.Summary summary = pass();
            return summary.isComplete() && summary.unfinished() == 0 && parked.isEmpty();
        } catch (RuntimeException | Error e) {
            TransactionRuntime.LOG.log(Level.ERROR, "a recovery pass has failed. The next one follows", e);
            return false;
        }
    }

    synchronized XaRecovery.Summary pass() {
        EpochId own = runtime.epoch();
        Predicate<GlobalId> isRunning = runtime.runningOrLater(own);
        List<Parked> waiting = List.copyOf(parked);
        // Without their reports, the branches of ended transactions would count as absent.
        runtime.sendReports();
        XaRecovery.Summary summary = new XaRecovery(runtime, own, isRunning, List.copyOf(resources.values())).run();
        if (!summary.isEpochOpen()) {
            runtime.onEpochClosed(own);
        }
        for (Parked each : waiting) {
            Set<BranchXid> listed = summary.listed().get(each.owner().resource().name());
            if (listed != null && !listed.contains(each.xid()) && parked.remove(each)) {
                each.owner().connection().release(false);
            }
        }
        if (summary.isComplete() || !summary.listed().isEmpty() || summary.unfinished() > 0) {
            last = new XaRecovery.Summary(
                    summary.isComplete(),
                    summary.isEpochOpen(),
                    summary.unfinished(),
                    summary.damaged(),
                    summary.oldestMillis(),
                    Map.of());
        }
        summary.listed().keySet().forEach(name -> runtime.scans.onScanned(name, System.nanoTime()));
        return summary;
    }

    void close() {
        closing.countDown();
        wake();
        try {
            // No interrupt: embedded databases close their files when a thread is interrupted.
            thread.join(CLOSING_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
