package synod.bench.abuse;

import java.util.Locale;
import synod.tree.ErrorCode;

/** The experience of all polite clients of one run. Any thread may call the methods. */
final class PoliteCalls {
    /** No polite call may take longer. */
    static final long LIMIT_NANOS = 2_000_000_000L;

    private long calls;
    private long slow;
    private long full;
    private long failed;
    private long lostConnections;
    private long endedSessions;
    private Call longest = Call.NONE;
    private Call longestOfPhase = Call.NONE;
    private String lastFailure = "";

    /** A call and its duration. */
    record Call(String name, long nanos) {
        static final Call NONE = new Call("none", 0);

        private Call orLonger(Call other) {
            return other.nanos > nanos ? other : this;
        }

        String text() {
            return String.format(Locale.ROOT, "%,d ms (%s)", nanos / 1_000_000, name);
        }
    }

    /**
     * The sums of a run.
     *
     * @param slow the calls that took longer than the limit
     * @param full the writes that were refused because the data had reached its limit; they count as answered
     * @param failed the calls that got any other error
     */
    record Totals(
            long calls,
            long slow,
            long full,
            long failed,
            String lastFailure,
            long lostConnections,
            long endedSessions,
            Call longest) {
        /** Returns true if every call was answered in time, and no session has ended. */
        boolean isGood() {
            return calls > 0 && slow == 0 && failed == 0 && endedSessions == 0;
        }
    }

    /** Counts a call that was answered with this error code. */
    synchronized void onAnswer(String name, long nanos, int error) {
        calls++;
        onWait(name, nanos);
        if (error == ErrorCode.QUOTA_EXCEEDED.code() && PoliteClient.ADDING.contains(name)) {
            full++;
        } else if (error != ErrorCode.OK.code()) {
            failed++;
            lastFailure = name + " with " + error;
        }
    }

    /** Counts the duration of a call, also of one that has got no answer until the end of the run. */
    synchronized void onWait(String name, long nanos) {
        Call call = new Call(name, nanos);
        slow += nanos > LIMIT_NANOS ? 1 : 0;
        longest = longest.orLonger(call);
        longestOfPhase = longestOfPhase.orLonger(call);
    }

    synchronized void onLostConnection() {
        lostConnections++;
    }

    synchronized void onEndedSession() {
        endedSessions++;
    }

    /** Returns the longest call that has ended since the last call of this method. */
    synchronized Call takeLongest() {
        Call call = longestOfPhase;
        longestOfPhase = Call.NONE;
        return call;
    }

    synchronized Totals totals() {
        return new Totals(calls, slow, full, failed, lastFailure, lostConnections, endedSessions, longest);
    }
}
