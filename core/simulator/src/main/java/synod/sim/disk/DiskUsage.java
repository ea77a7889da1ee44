package synod.sim.disk;

/**
 * Number of calls to a disk and of the bytes that they transferred. The difference of two is the cost of the work between
 * them.
 *
 * @param reads reads
 * @param readBytes bytes that were read
 * @param writes writes
 * @param writtenBytes bytes that were written
 * @param fsyncs fsyncs of files
 * @param syncedBytes bytes that the fsyncs made durable, in whole sectors
 * @param directoryFsyncs fsyncs of the folder
 */
public record DiskUsage(
        long reads,
        long readBytes,
        long writes,
        long writtenBytes,
        long fsyncs,
        long syncedBytes,
        long directoryFsyncs) {
    /** Returns the calls between {@code earlier} and this. */
    public DiskUsage since(DiskUsage earlier) {
        return new DiskUsage(
                reads - earlier.reads,
                readBytes - earlier.readBytes,
                writes - earlier.writes,
                writtenBytes - earlier.writtenBytes,
                fsyncs - earlier.fsyncs,
                syncedBytes - earlier.syncedBytes,
                directoryFsyncs - earlier.directoryFsyncs);
    }
}
