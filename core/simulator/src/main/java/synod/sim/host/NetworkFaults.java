package synod.sim.host;

/**
 * Delays and faults of a {@link SimNetwork}. A byte stream neither loses nor reorders bytes, so only its delays apply.
 *
 * @param delayNanos the mean one-way delay
 * @param delaySpread the variation of delays; 0 for none
 * @param lossPerMille lost messages of Multi-Paxos, per thousand
 * @param electionLossPerMille lost messages at the election port, per thousand
 * @param repeatPerMille duplicated messages, per thousand
 * @param reorders true if a message can overtake an earlier one
 * @param pathCapacity the maximum number of messages in transit from one server to another
 * @param clogMeanNanos the mean time for which a path delivers nothing; 0 for no such delays
 * @param slowReaderPerMille writes to a byte stream that stay in the buffer of the sender for long, per thousand
 * @param silentCuts true if the servers get no notification when a process ends
 */
public record NetworkFaults(
        long delayNanos,
        int delaySpread,
        int lossPerMille,
        int electionLossPerMille,
        int repeatPerMille,
        boolean reorders,
        int pathCapacity,
        long clogMeanNanos,
        int slowReaderPerMille,
        boolean silentCuts) {
    /** Returns a network without faults. */
    public static NetworkFaults none(long delayNanos, int delaySpread) {
        return new NetworkFaults(delayNanos, delaySpread, 0, 0, 0, false, Integer.MAX_VALUE, 0, 0, false);
    }
}
