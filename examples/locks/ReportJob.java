import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;

/** Holds the lock {@code jobs/report} while it works. The argument has the lock ports, for example 127.0.0.1:2281. */
public final class ReportJob {
    public static void main(String[] args) throws InterruptedException {
        try (LockClient client = LockClient.connect(LockClientSettings.of(args[0]));
                HeldLock lock = client.acquire("jobs/report")) {
            // Send the sequencer with each write, so that the storage can refuse a former holder.
            System.out.println("holding jobs/report with the sequencer " + lock.sequencer());
        }
    }
}
