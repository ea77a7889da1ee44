package synod.sim.disk;

/** Counters of the calls to a disk. */
final class DiskMeter {
    long reads;
    long readBytes;
    long writes;
    long writtenBytes;
    long fsyncs;
    long syncedBytes;
    long directoryFsyncs;

    DiskUsage read() {
        return new DiskUsage(reads, readBytes, writes, writtenBytes, fsyncs, syncedBytes, directoryFsyncs);
    }
}
