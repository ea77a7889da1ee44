package synod.it.guarantees;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockServiceException;
import synod.client.lock.LockServiceException.Reason;

/** A user of the lock service. It keeps its lock during faults, for as long as its library calls the lock held. */
record LockServiceHolder(Crowd crowd, String addresses, String name) {
    private static final String LOCK = "guarantees/lock";

    /** Shorter than most faults. */
    private static final Duration LEASE = Duration.ofSeconds(4);

    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Faults explain these errors. Each other error fails the test. */
    private static final Set<Reason> EXPECTED =
            Set.of(Reason.NO_SESSION, Reason.UNKNOWN_OUTCOME, Reason.NOT_MASTER, Reason.TAKING_OVER, Reason.BUSY);

    void run() throws InterruptedException {
        try (LockClient client =
                LockClient.connect(LockClientSettings.of(addresses).withLease(LEASE))) {
            while (crowd.pause(100)) {
                Optional<HeldLock> granted = client.tryAcquire(LOCK, LEASE);
                if (granted.isPresent()) {
                    try (HeldLock lock = granted.get()) {
                        hold(lock);
                    }
                }
            }
        } catch (LockServiceException e) {
            if (!EXPECTED.contains(e.reason())) {
                throw e;
            }
            crowd.count(e.reason().name());
        }
    }

    /** Takes each time before it asks the library, so that a stall of this thread cannot lengthen the recorded hold. */
    private void hold(HeldLock lock) throws InterruptedException {
        long from = crowd.now();
        long to = from;
        while ((to - from < TURN_NANOS || !crowd.faultyServers.isEmpty()) && crowd.pause(20)) {
            long now = crowd.now();
            if (!lock.isHeld()) {
                break;
            }
            to = now;
        }
        if (from < to) {
            crowd.history.held(LOCK, name, from, to);
            crowd.count(Verdict.SERVICE_LOCKS);
        }
    }
}
