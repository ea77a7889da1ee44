package synod.server.gateway.stats;

/** Counters of a gateway since its start or their last reset. For the event loop only. */
public final class GatewayStats {
    private long received;
    private long sent;
    private long receivedBytes;
    private long answerBytes;
    private int lastAnswerBytes = -1;
    private int minAnswerBytes = -1;
    private int maxAnswerBytes = -1;
    private long connectRequests;
    private long rejected;
    private long dropped;
    private long closedForMemory;
    private long sessionlessEnded;
    private long authenticationFailures;
    private long handshakes;
    private long handshakeFailures;
    private long plainLocal;
    private long plainRemote;

    public void onFrame(int length, boolean isConnect) {
        received++;
        receivedBytes += Integer.BYTES + length;
        connectRequests += isConnect ? 1 : 0;
    }

    public void onWord() {
        received++;
        receivedBytes += Integer.BYTES;
    }

    /** Counts a sent reply, event or four-letter reply. */
    public void onSent() {
        sent++;
    }

    /**
     * Counts a reply. As in ZooKeeper, the sum of all bytes leaves out pings.
     *
     * @param length the length of the reply without its prefix
     */
    public void onAnswer(int length, boolean isPing) {
        answerBytes += isPing ? 0 : length;
        lastAnswerBytes = length;
        minAnswerBytes = minAnswerBytes < 0 ? length : Math.min(minAnswerBytes, length);
        maxAnswerBytes = Math.max(maxAnswerBytes, length);
    }

    /** Counts a connection that was refused because of a limit. */
    public void onRejected() {
        rejected++;
    }

    /** Counts a connection that the client or the network has closed without a close request. */
    public void onDropped() {
        dropped++;
    }

    /** Counts a connection that was closed because it had no session for too long. */
    public void onSessionlessEnded() {
        sessionlessEnded++;
    }

    /** Counts a connection that was closed because of the memory of its requests. */
    public void onClosedForMemory() {
        closedForMemory++;
    }

    public long closedForMemory() {
        return closedForMemory;
    }

    public void onAuthenticationFailed() {
        authenticationFailures++;
    }

    /** @param change 1 at the start of a TLS handshake, -1 at its end */
    public void onHandshake(int change) {
        handshakes += change;
    }

    /** Counts a failed TLS handshake. */
    public void onHandshakeFailed() {
        handshakeFailures++;
    }

    /**
     * Counts a connection without TLS at a port that accepts both.
     *
     * @param isLocal true if the client is on this machine
     * @param change 1 when the connection opens, -1 when it closes
     */
    public void onPlain(boolean isLocal, int change) {
        plainLocal += isLocal ? change : 0;
        plainRemote += isLocal ? 0 : change;
    }

    /** Returns the number of TLS handshakes in progress. */
    public long handshakes() {
        return handshakes;
    }

    public long handshakeFailures() {
        return handshakeFailures;
    }

    /** Returns the number of connections from this machine without TLS, at a port that accepts both. */
    public long plainLocal() {
        return plainLocal;
    }

    /** Returns the number of connections from other machines without TLS, at a port that accepts both. */
    public long plainRemote() {
        return plainRemote;
    }

    public void reset() {
        received = 0;
        sent = 0;
    }

    public long received() {
        return received;
    }

    public long sent() {
        return sent;
    }

    /** Returns the number of received bytes with their length prefixes. */
    public long receivedBytes() {
        return receivedBytes;
    }

    /** Returns the number of sent bytes without length prefixes. */
    public long answerBytes() {
        return answerBytes;
    }

    /** Returns the length of the last reply; -1 if there was none. */
    public int lastAnswerBytes() {
        return lastAnswerBytes;
    }

    /** Returns the length of the shortest reply; -1 if there was none. */
    public int minAnswerBytes() {
        return minAnswerBytes;
    }

    /** Returns the length of the longest reply; -1 if there was none. */
    public int maxAnswerBytes() {
        return maxAnswerBytes;
    }

    public long connectRequests() {
        return connectRequests;
    }

    public long rejected() {
        return rejected;
    }

    public long dropped() {
        return dropped;
    }

    public long sessionlessEnded() {
        return sessionlessEnded;
    }

    public long authenticationFailures() {
        return authenticationFailures;
    }
}
