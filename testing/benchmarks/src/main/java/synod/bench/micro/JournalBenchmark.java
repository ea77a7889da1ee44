package synod.bench.micro;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import synod.journal.Journal;
import synod.journal.JournalRecord;
import synod.journal.JournalSettings;
import synod.journal.MemoryDisk;
import synod.kernel.Bytes;

/** Measures the journal without a disk: encoding, checksums and copying. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class JournalBenchmark {
    private static final int GROUP = 64;
    private static final int SEGMENT_BYTES = 4 << 20;
    private static final int KIND = 2;

    @Param({"150", "16384"})
    private int bodyBytes;

    private byte[] body = new byte[0];

    private final Journal journal = Journal.open(
                    new MemoryDisk(),
                    new JournalSettings(SEGMENT_BYTES, 1 << 20, SEGMENT_BYTES / 2, 1),
                    (position, record) -> {})
            .journal();

    /** Creates the body of all records. */
    @Setup
    public void makeBody() {
        body = new byte[bodyBytes];
    }

    /** Appends a group of records with one fsync, and deletes old segments. */
    @Benchmark
    @OperationsPerInvocation(GROUP)
    public long append() {
        Bytes shared = Bytes.wrap(body);
        for (int i = 0; i < GROUP; i++) {
            journal.append(new JournalRecord(KIND, journal.lastPosition() + 1, 1, 1, shared));
        }
        journal.fsync();
        journal.trimBelow(journal.syncedPosition());
        return journal.lastPosition();
    }
}
