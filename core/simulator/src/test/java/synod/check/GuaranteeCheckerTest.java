package synod.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import synod.check.ClientHistory.Fault;
import synod.check.ClientHistory.Read;
import synod.check.GuaranteeChecker.Bounds;
import synod.check.GuaranteeChecker.Result;
import synod.check.GuaranteeChecker.Violation;

/** Each test has a history that keeps a guarantee, and a near one that breaks it. Times are milliseconds. */
class GuaranteeCheckerTest {
    private static final Bounds BOUNDS = new Bounds(nanos(2_000), nanos(10_000), nanos(5_000));
    private static final long SESSION = 7;
    private static final int OWN = 1;
    private static final int OTHER = 2;
    private static final String COUNTER = "/counter";

    @Test
    void sessionOutlivesTheBeliefOfItsClient() {
        Fault ofLeader = fault(OWN, 10_000, 30_000, true, 0);
        assertBorder(Guarantee.CONNECTED_HOLDER, expired(ofLeader, 20_000), expired(ofLeader, 19_999));
    }

    @Test
    void clientThatIsNeverToldStillBelieves() {
        ClientHistory ended = connected();
        ended.seenEnded(SESSION, nanos(20_000));
        assertBorder(Guarantee.CONNECTED_HOLDER, connected(), ended);
    }

    @Test
    void holdsOfOneLockDoNotOverlap() {
        assertBorder(Guarantee.ONE_HOLDER, secondHold("lock", 5_000), secondHold("lock", 4_999));
        assertBorder(Guarantee.ONE_HOLDER, secondHold("another lock", 4_000), secondHold("lock", 4_000));
    }

    @Test
    void clientHasAQuarterOfItsTimeoutToMove() {
        Fault ofTwo = new Fault(Set.of(OWN, OTHER), nanos(10_000), nanos(30_000), false, 0);
        assertBorder(Guarantee.EARLY_NOTICE, expired(ofTwo, 22_500), expired(ofTwo, 22_499));
    }

    @Test
    void faultOfOneRunningFollowerEndsNoSession() {
        Fault cut = fault(OWN, 10_000, 30_000, false, 0);
        assertBorder(Guarantee.EARLY_NOTICE, disconnected(cut), expired(cut, 25_000));
    }

    @Test
    void onlyAnUnorderedReconnectDuringAFaultCanCostAnotherConnection() {
        ClientHistory excused = lostAfterReconnect(true, fault(OTHER, 5_000, 20_000, false, 0));
        assertBorder(
                Guarantee.HEALTHY_CONNECTION,
                excused,
                lostAfterReconnect(false, fault(OTHER, 5_000, 20_000, false, 0)));
        assertBorder(
                Guarantee.HEALTHY_CONNECTION, excused, lostAfterReconnect(true, fault(OTHER, 7_001, 20_000, false, 0)));
        assertBorder(
                Guarantee.HEALTHY_CONNECTION, excused, lostAfterReconnect(true, fault(OTHER, 5_000, 14_999, false, 0)));
    }

    private static ClientHistory lostAfterReconnect(boolean isUnordered, Fault fault) {
        ClientHistory history = connected(fault);
        history.left(SESSION, nanos(6_000));
        history.connected(SESSION, OWN, nanos(10_000), nanos(7_000));
        if (isUnordered) {
            history.connectedUnordered(SESSION, nanos(7_000));
        }
        history.disconnected(SESSION, nanos(20_000));
        return history;
    }

    @Test
    void onlyAnUnorderedReconnectDuringAFaultCanRenewADeadSession() {
        Fault lasting = fault(OTHER, 5_000, 20_000, false, 0);
        ClientHistory excused = deadAfterReconnect(true, lasting);
        assertBorder(Guarantee.DEAD_SESSION_ENDS, excused, deadAfterReconnect(false, lasting));
        assertBorder(
                Guarantee.DEAD_SESSION_ENDS, excused, deadAfterReconnect(true, fault(OTHER, 7_001, 20_000, false, 0)));
    }

    private static ClientHistory deadAfterReconnect(boolean isUnordered, Fault fault) {
        ClientHistory history = connected(fault);
        history.left(SESSION, nanos(6_000));
        history.connected(SESSION, OWN, nanos(10_000), nanos(7_000));
        if (isUnordered) {
            history.connectedUnordered(SESSION, nanos(7_000));
        }
        history.died(SESSION, false, nanos(10_000));
        history.seenAlive(SESSION, nanos(30_000));
        return history;
    }

    @Test
    void faultOfAnUnusedServerKeepsNoDeadSession() {
        Fault cut = fault(OTHER, 2_000, 60_000, false, 0);
        assertBorder(Guarantee.DEAD_SESSION_ENDS, dead(false, 13_100, cut), dead(false, 13_101, cut));
    }

    @Test
    void pausesOfItsServerShortenTheNotice() {
        Fault pauses = fault(OWN, 10_000, 30_000, false, 1_000);
        assertBorder(Guarantee.EARLY_NOTICE, expired(pauses, 20_500), expired(pauses, 20_499));
    }

    @Test
    void deadSessionEndsATickAfterItsTimeout() {
        assertBorder(Guarantee.DEAD_SESSION_ENDS, dead(false, 13_100), dead(false, 13_101));
    }

    @Test
    void openRequestOrFaultAllowsThreeTimeouts() {
        assertBorder(Guarantee.DEAD_SESSION_ENDS, dead(true, 35_000), dead(true, 35_001));
        Fault cut = fault(OWN, 2_000, 60_000, false, 0);
        assertBorder(Guarantee.DEAD_SESSION_ENDS, dead(false, 35_000, cut), dead(false, 35_001, cut));
    }

    @Test
    void faultOfTheQuorumRestartsTheBoundOfADeadSession() {
        Fault ofLeader = fault(OTHER, 2_000, 60_000, true, 0);
        assertBorder(Guarantee.DEAD_SESSION_ENDS, dead(false, 99_000, ofLeader), dead(false, 99_001, ofLeader));
    }

    @Test
    void faultOfAnotherServerClosesNoConnection() {
        Fault elsewhere = fault(OTHER, 10_000, 30_000, false, 0);
        ClientHistory left = connected(elsewhere);
        left.left(SESSION, nanos(20_000));
        left.disconnected(SESSION, nanos(20_001));
        assertBorder(Guarantee.HEALTHY_CONNECTION, left, disconnected(elsewhere));
    }

    @Test
    void oldFaultExplainsNoLostConnection() {
        assertThat(broken(disconnected(fault(OWN, 0, 5_000, false, 0)))).isEmpty();
        assertThat(broken(disconnected(fault(OWN, 0, 4_999, false, 0)))).containsExactly(Guarantee.HEALTHY_CONNECTION);
    }

    @Test
    void writeThatItsClientSawAbsentNeverHappens() {
        assertBorder(Guarantee.NO_LATE_WRITE, lostWrite(0, 0), lostWrite(0, 1));
        assertBorder(Guarantee.NO_LATE_WRITE, lostWrite(1, 1), lostWrite(0, 1));
    }

    @Test
    void clientSeesItsAcknowledgedWrite() {
        assertBorder(
                Guarantee.NO_LATE_WRITE,
                afterWrite(read(1, false, true, 3_000)),
                afterWrite(read(0, false, true, 3_000)));
    }

    @Test
    void syncedReadHasEachAcknowledgedWrite() {
        assertBorder(
                Guarantee.FRESH_SYNC, afterWrite(read(0, true, false, 2_000)), afterWrite(read(0, true, false, 2_001)));
    }

    @Test
    void syncedReadHasEachValueThatAnotherClientHasRead() {
        Read ofAnother = read(1, false, false, 1_200);
        assertBorder(
                Guarantee.FRESH_SYNC,
                afterWrite(ofAnother, read(1, true, false, 1_500)),
                afterWrite(ofAnother, read(0, true, false, 1_500)));
    }

    @Test
    void plainReadIsNotOlderThanTheBound() {
        assertBorder(
                Guarantee.BOUNDED_AGE,
                afterWrite(read(0, false, false, 12_000)),
                afterWrite(read(0, false, false, 12_001)));
    }

    @Test
    void onlyTheSessionOfALiveClientIsLost() {
        assertThat(check(expired(fault(OWN, 10_000, 30_000, false, 0), 25_000)).lostSessions())
                .isOne();
        assertThat(check(dead(false, 11_000)).lostSessions()).isZero();
    }

    private static void assertBorder(Guarantee guarantee, ClientHistory keeping, ClientHistory breaking) {
        assertThat(check(keeping).judged()).containsKey(guarantee);
        assertThat(broken(keeping)).isEmpty();
        assertThat(broken(breaking)).containsExactly(guarantee);
    }

    private static List<Guarantee> broken(ClientHistory history) {
        return check(history).violations().stream().map(Violation::guarantee).toList();
    }

    private static Result check(ClientHistory history) {
        return GuaranteeChecker.check(history, BOUNDS);
    }

    /** The session has a timeout of 10 s. */
    private static ClientHistory connected(Fault... faults) {
        ClientHistory history = new ClientHistory();
        history.connected(SESSION, OWN, nanos(10_000), 0);
        List.of(faults).forEach(history::fault);
        return history;
    }

    /** The client loses its connection at 20 s. */
    private static ClientHistory disconnected(Fault fault) {
        ClientHistory history = connected(fault);
        history.disconnected(SESSION, nanos(20_000));
        return history;
    }

    private static ClientHistory expired(Fault fault, long endedAt) {
        ClientHistory history = disconnected(fault);
        history.seenEnded(SESSION, nanos(endedAt));
        return history;
    }

    /** The client dies at 1 s. */
    private static ClientHistory dead(boolean hadOpenRequests, long aliveAt, Fault... faults) {
        ClientHistory history = connected(faults);
        history.died(SESSION, hadOpenRequests, nanos(1_000));
        history.seenAlive(SESSION, nanos(aliveAt));
        history.seenEnded(SESSION, nanos(aliveAt + 500));
        return history;
    }

    /** The first holder has its lock until 5 s. Its short hold must not hide the long one. */
    private static ClientHistory secondHold(String lock, long from) {
        ClientHistory history = new ClientHistory();
        history.held(lock, "second", nanos(from), nanos(9_000));
        history.held("lock", "first", nanos(1_000), nanos(5_000));
        history.held("lock", "first", nanos(2_000), nanos(3_000));
        return history;
    }

    private static ClientHistory lostWrite(long seenByWriter, long seenLater) {
        ClientHistory history = new ClientHistory();
        history.wrote(COUNTER, 1, nanos(1_000), ClientHistory.NEVER);
        history.read(COUNTER, read(seenByWriter, false, true, 2_000));
        history.read(COUNTER, read(seenLater, false, false, 3_000));
        return history;
    }

    /** The write of 1 is sent at 1 s, and acknowledged at 2 s. */
    private static ClientHistory afterWrite(Read... reads) {
        ClientHistory history = new ClientHistory();
        history.read(COUNTER, read(0, false, false, 0));
        history.wrote(COUNTER, 1, nanos(1_000), nanos(2_000));
        List.of(reads).forEach(read -> history.read(COUNTER, read));
        return history;
    }

    private static Read read(long value, boolean isSynced, boolean isOwn, long askedAt) {
        return new Read(value, isSynced, isOwn, nanos(askedAt), nanos(askedAt + 10));
    }

    private static Fault fault(int server, long from, long to, boolean disturbsQuorum, long pause) {
        return new Fault(Set.of(server), nanos(from), nanos(to), disturbsQuorum, nanos(pause));
    }

    private static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
