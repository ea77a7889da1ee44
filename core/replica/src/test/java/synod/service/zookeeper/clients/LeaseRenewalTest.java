package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.replica.log.CloseReason;

/** Renewals by {@link SessionLeases}. A confirmed report permits sending for 4.5 s, and protects the session for 12.5 s. */
final class LeaseRenewalTest extends LeaseFixture {
    private SessionReport reportPingAt(long millis) {
        at(millis);
        connections.touches().onHeard(client);
        return reportAt(millis);
    }

    private void writeAt(long millis) {
        at(millis);
        write(client, "a");
        leases.endOfBatch();
    }

    private boolean isReportDue() {
        return leases.reportDeadline() <= server.now;
    }

    @Test
    void joiningIsTheFirstReport() {
        assertThat(client.sendsUntil).isEqualTo(nanos(4_500));
        assertThat(client.leasedUntil).isEqualTo(nanos(12_500));
    }

    @Test
    void reportsLeaveEightTimesInATick() {
        at(249);
        leases.onTick();
        assertThat(reports).hasSize(1);
        assertThat(reportAt(250).sessions()).isEmpty();
        assertThat(leases.deadline()).isEqualTo(nanos(500));
    }

    @Test
    void leaseCountsFromTheSendingOfAConfirmedReport() {
        SessionReport report = reportPingAt(4_000);
        assertThat(report.sessions()).containsExactly(client.session);
        writeAt(5_000);
        assertThat(sockets.calls).isEmpty();
        report.onConfirmed();
        assertThat(client.sendsUntil).isEqualTo(nanos(8_500));
        assertThat(client.leasedUntil).isEqualTo(nanos(16_500));
        assertThat(released).containsExactly(client);
    }

    @Test
    void confirmedReportIsNotRepeated() {
        answer(reportPingAt(1_000));
        assertThat(reportAt(2_000).sessions()).isEmpty();
    }

    @Test
    void olderConfirmationDoesNotShortenTheLease() {
        SessionReport older = reportPingAt(1_000);
        reportPingAt(2_000).onConfirmed();
        older.onConfirmed();
        assertThat(client.leasedUntil).isEqualTo(nanos(14_500));
    }

    @ParameterizedTest
    @CsvSource({"12499, false, ", "12500, false, LEASE_ENDED", "12500, true, "})
    void confirmationAfterTheEndOfTheLeaseDisconnects(long millis, boolean isReadOnly, CloseReason reason) {
        client.isReadOnly = isReadOnly;
        SessionReport report = reportPingAt(4_000);
        at(millis);
        report.onConfirmed();
        assertThat(sockets.closed.get(client.id)).isEqualTo(reason);
    }

    @Test
    void skippedReportIsRepeatedAtOnceAndOnlyOnce() {
        reportPingAt(1_000);
        reportAt(2_000).onConfirmed();
        SessionReport repetition = reportAt(2_000);
        assertThat(repetition.sessions()).containsExactly(client.session);
        answer(repetition);
        assertThat(reportAt(3_000).sessions()).isEmpty();
    }

    @Test
    void confirmationDoesNotRepeatLaterReports() {
        SessionReport first = reportAt(1_000);
        reportPingAt(2_000);
        first.onConfirmed();
        assertThat(reportAt(3_000).sessions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, false, 1", "true, false, 0", "false, true, 0"})
    void newLeaderGetsTheUnconfirmedSessionsThatNeedALease(boolean isGone, boolean isReadOnly, int count) {
        reportPingAt(1_000);
        client.gone = isGone;
        client.isReadOnly = isReadOnly;
        reports.clear();
        leases.onLeaderReachable();
        assertThat(lastReport().sessions()).hasSize(count);
    }

    @Test
    void catchingUpEndsEarlierReportsWithoutRenewing() {
        SessionReport first = reportPingAt(500);
        SessionReport second = reportAt(1_000);
        SessionReport third = reportAt(1_500);
        second.onCaughtUp();
        answer(first);
        assertThat(reports).filteredOn(SessionReport::isOpen).containsExactly(third);
        assertThat(client.leasedUntil).isEqualTo(nanos(12_500));
        assertThat(reportAt(2_000).sessions()).containsExactly(client.session);
    }

    @Test
    void catchingUpPermitsOutputUntilTheStalenessBound() {
        client.isLocal = true;
        SessionReport report = reportAt(9_000);
        writeAt(10_000);
        report.onConfirmed();
        assertThat(released).isEmpty();
        report.onCaughtUp();
        assertThat(released).containsExactly(client);
        at(18_999);
        assertThat(server.leased.admitsReply(client)).isTrue();
        at(19_000);
        assertThat(server.leased.admitsReply(client)).isFalse();
    }

    @Test
    void heldEventIsReportedAtOnce() {
        answer(reportAt(4_400));
        writeAt(4_500);
        assertThat(reportAt(4_500).sessions()).containsExactly(client.session);
    }

    @Test
    void urgentReportWaitsForTheLastConfirmation() {
        SessionReport report = reportAt(4_400);
        writeAt(4_500);
        assertThat(isReportDue()).isFalse();
        report.onConfirmed();
        assertThat(isReportDue()).isTrue();
    }

    @Test
    void outputThatWaitsForAConfirmationNeedsNoSecondReport() {
        reportPingAt(4_400);
        writeAt(4_500);
        assertThat(reportAt(5_000).sessions()).isEmpty();
    }

    @Test
    void outputThatWaitsOnlyForARecentStateRenewsNothing() {
        reportPingAt(9_900).onConfirmed();
        writeAt(10_000);
        assertThat(sockets.calls).isEmpty();
        assertThat(isReportDue()).isFalse();
    }

    @Test
    void sentEventRenewsTheSessionIfItMayPostponeAPing() {
        writeAt(4_001);
        assertThat(reportAt(4_001).sessions()).containsExactly(client.session);
    }

    @Test
    void eventWaitsForAnOverduePing() {
        client.pings.onPing(nanos(2_000));
        answer(reportAt(7_000));
        writeAt(7_000);
        assertThat(isReportDue()).isFalse();
        connections.touches().onHeard(client);
        writeAt(7_001);
        assertThat(isReportDue()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"12499, true", "12500, false"})
    void eventRenewsOnlyALeaseThatStillLasts(long millis, boolean renews) {
        answer(reportAt(millis));
        writeAt(millis);
        assertThat(isReportDue()).isEqualTo(renews);
    }

    @Test
    void eventsStopATimeoutAndATickAfterTheLastFrame() {
        writeAt(11_000);
        answer(reportAt(11_000));
        assertThat(client.sendsUntil).isEqualTo(nanos(14_000));
        leases.endOfBatch();
        answer(reportAt(13_900));
        writeAt(14_000);
        assertThat(isReportDue()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "12000, false, true, ",
        "12000, true, true, ",
        "12001, false, false, OVERLOADED",
        "12001, true, false, OVERLOADED"
    })
    void replyRenewsForOneTimeoutEvenWithoutPings(long millis, boolean awaitsRoom, boolean renews, CloseReason reason) {
        client.pings.onPing(nanos(2_000));
        client.awaitsRoom = awaitsRoom;
        client.hasUnsentReply = !awaitsRoom;
        answer(reportAt(millis));
        writeAt(millis);
        assertThat(isReportDue()).isEqualTo(renews);
        assertThat(client.touched).isEqualTo(renews);
        assertThat(sockets.closed.get(client.id)).isEqualTo(reason);
    }

    @Test
    void overflowDisconnects() {
        at(4_500);
        write(client, "x".repeat(HELD_BYTES));
        leases.endOfBatch();
        assertThat(sockets.closed).containsEntry(client.id, CloseReason.LEASE_ENDED);
    }

    @ParameterizedTest
    @CsvSource({"250, false", "251, true"})
    void suspensionThatSkipsAReportMakesItDue(long millis, boolean isDue) {
        server.wallMillis += millis;
        assertThat(leases.advance()).isEqualTo(millis * MILLISECOND);
        assertThat(isReportDue()).isEqualTo(isDue);
    }

    @Test
    void suspensionHoldsOutputUntilTheNextConfirmation() {
        server.wallMillis += 4_500;
        leases.advance();
        write(client, "a");
        assertThat(sockets.calls).isEmpty();
        leases.endOfBatch();
        leases.onTick();
        lastReport().onConfirmed();
        assertThat(released).containsExactly(client);
    }

    @Test
    void clientIsReportedOnceEvenIfItHasLeft() {
        connections.touches().onHeard(client);
        connections.touches().onHeard(client);
        connections.clients().onGone(client.id);
        assertThat(reportAt(250).sessions()).containsExactly(client.session);
        assertThat(expiry.abandoned().isOwn(client.session)).isTrue();
    }

    @Test
    void localSessionIsRenewedWithoutTheLeader() {
        server.locals.run(true, server.now);
        connections.touches().onHeard(connectLocal());
        assertThat(reportAt(1_000).sessions()).isEmpty();
        server.locals.run(false, server.now);
        List<Long> left = new ArrayList<>();
        server.locals.eachByDeadline((id, leftNanos) -> left.add(leftNanos));
        assertThat(left).containsExactly(TIMEOUT_MILLIS * MILLISECOND);
    }
}
