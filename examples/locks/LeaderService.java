import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockElection;
import synod.client.lock.LockServiceException;
import synod.client.lock.ReconnectingLockClient;

/**
 * A service whose leader appends to a shared ledger. Start several copies with different names, and pause them or stop the servers.
 *
 * <pre>
 * java LeaderService 127.0.0.1:2281 ledger.txt NAME
 * </pre>
 */
public class LeaderService implements LockElection.Listener {
    private static final String ELECTION = "leaders/ledger";

    private final Path ledger;
    private final String name;
    private final CountDownLatch failed = new CountDownLatch(1);

    LeaderService(Path ledger, String name) {
        this.ledger = ledger;
        this.name = name;
    }

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 3) {
            System.err.println("usage: LeaderService SERVERS LEDGER NAME");
            System.exit(2);
        }
        new LeaderService(Path.of(args[1]), args[2]).run(LockClientSettings.of(args[0]));
        System.exit(1);
    }

    /** Runs until the lock service refuses this candidate. */
    void run(LockClientSettings settings) throws InterruptedException {
        try (ReconnectingLockClient client = ReconnectingLockClient.connect(settings)) {
            // After Ctrl-C, the next leader then need not wait for the lease.
            Runtime.getRuntime().addShutdownHook(new Thread(client::close));
            client.observe(ELECTION, file -> file.filter(found -> !found.text().isEmpty())
                    .ifPresent(found -> System.out.println("the leader is " + found.text())));
            client.elect(ELECTION, name, this);
            failed.await();
        }
    }

    @Override
    public void onElected(HeldLock lock) {
        System.out.println("elected with " + lock.token());
        try {
            while (true) {
                write(lock);
                Thread.sleep(200);
            }
        } catch (InterruptedException e) {
            // The leadership has ended.
            Thread.currentThread().interrupt();
        }
    }

    /** The process can be paused just before this write, so only the ledger can tell if it is stale. An exception resigns. */
    void write(HeldLock lock) {
        try {
            if (!FencedLedger.append(ledger, lock.token(), name)) {
                throw new IllegalStateException("the ledger has refused the stale token " + lock.token());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onLost() {
        System.out.println("no longer the leader");
    }

    @Override
    public void onFailed(LockServiceException failure) {
        System.err.println(failure.getMessage());
        failed.countDown();
    }
}
