package synod.service.flow;

import java.util.List;
import synod.service.flow.load.LoadSignal;
import synod.service.flow.load.OverloadStep;

/**
 * Figures about the admission of requests at one moment. Counters begin at the start of the server.
 *
 * @param isOn false if the server passes on every request at once
 * @param step the overload step
 * @param load the load by {@link LoadSignal}; 1 is the limit of the server
 * @param waitingRequests the requests that wait
 * @param waitingClients the connections of which a request waits
 * @param waitingSessions the clients that wait for a session
 * @param delayed the requests that had to wait
 * @param refused the requests that were refused with an error
 * @param closed the connections that were closed because they waited too long
 * @param writeLimit the maximum number of writes in the log
 * @param limits the limits in the tree and their use on this server
 */
public record AdmissionStats(
        boolean isOn,
        OverloadStep step,
        List<Double> load,
        int waitingRequests,
        int waitingClients,
        int waitingSessions,
        long delayed,
        long refused,
        long closed,
        int writeLimit,
        List<Usage> limits) {
    /** Returns the value of one signal. */
    @SuppressWarnings("EnumOrdinal") // The list has one element for each constant, in their order.
    public double load(LoadSignal signal) {
        return load.get(signal.ordinal());
    }

    /**
     * The use of one limit on this server.
     *
     * @param name the principal or the path
     * @param measure the thing that is counted
     * @param maximum the rate of the whole ensemble, or the number on one server
     * @param share the part of the rate that this server may use
     * @param asked the requests that came
     * @param exceeded the requests above the limit
     * @param waiting the connections that wait for the limit
     */
    public record Usage(
            String name, LimitMeasure measure, int maximum, double share, long asked, long exceeded, int waiting) {}
}
