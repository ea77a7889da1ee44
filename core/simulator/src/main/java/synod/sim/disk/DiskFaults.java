package synod.sim.disk;

/**
 * Probabilities of disk faults, in millionths.
 *
 * @param readErrors reads that find an unreadable sector; it stays unreadable until it is written again
 * @param rot fsyncs after which one bit of the new data is flipped
 * @param zeroed fsyncs after which one sector of the new data contains zeros
 * @param misdirected writes that go to a wrong place
 * @param vanished writes that are lost without an error
 * @param failedWrites writes that fail with an error
 * @param failedFsyncs fsyncs that fail with an error
 */
public record DiskFaults(
        int readErrors, int rot, int zeroed, int misdirected, int vanished, int failedWrites, int failedFsyncs) {
    /** No faults: the disk loses only data that was not followed by an fsync. */
    public static final DiskFaults NONE = new DiskFaults(0, 0, 0, 0, 0, 0, 0);
}
