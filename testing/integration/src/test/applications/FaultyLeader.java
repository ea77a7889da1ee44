import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClientSettings;

/** The example service with short sessions. Its callbacks misbehave while a file {@code NAME.FAULT} exists. */
public final class FaultyLeader extends LeaderService {
    private final String name;

    private FaultyLeader(String name) {
        super(Path.of("ledger"), name);
        this.name = name;
    }

    /** The arguments are the servers, the name, and the seconds of both the lease and the grace period. */
    public static void main(String[] args) throws InterruptedException {
        Duration time = Duration.ofSeconds(Long.parseLong(args[2]));
        new FaultyLeader(args[1]).run(LockClientSettings.of(args[0]).withLease(time).withGrace(time));
    }

    @Override
    void write(HeldLock lock) {
        boolean wasInterrupted = misbehave("work");
        super.write(lock);
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onLost() {
        super.onLost();
        misbehave("lost");
    }

    /** Blocks as a read from a socket does, and returns true if it has ignored an interrupt. */
    private boolean misbehave(String place) {
        if (Files.exists(Path.of(name + "." + place + "-throws"))) {
            throw new IllegalStateException(place + "-throws");
        }
        Path blocks = Path.of(name + "." + place + "-blocks");
        boolean wasInterrupted = false;
        if (Files.exists(blocks)) {
            System.out.println(place + "-blocks");
            while (Files.exists(blocks)) {
                LockSupport.parkNanos(50_000_000);
                wasInterrupted |= Thread.interrupted();
            }
        }
        return wasInterrupted;
    }
}
