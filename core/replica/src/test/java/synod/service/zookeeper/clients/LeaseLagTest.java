package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Note;
import synod.replica.log.CloseReason;
import synod.replica.log.ServingMode;

/** {@link SessionLeases} on a lagging server. The client tolerates nearly 6 s, and the staleness bound is 10 s. */
final class LeaseLagTest extends LeaseFixture {
    private void missTwoReports() {
        reportAt(250);
        reportAt(500);
    }

    private List<Note> lagNotes() {
        return sockets.notes.stream().filter(LagNote.class::isInstance).toList();
    }

    @Test
    void cutOffServerDisconnectsInTimeToFindAnother() {
        missTwoReports();
        reportAt(5_750);
        at(5_968);
        assertThat(leases.isTooFarBehindFor(TIMEOUT_MILLIS)).isFalse();
        assertThat(sockets.closed).isEmpty();
        // No report is due yet.
        at(5_969);
        leases.onTick();
        assertThat(sockets.closed).containsEntry(client.id, CloseReason.NOT_SERVING);
        assertThat(lagNotes()).containsExactly(new LagNote(5_969 * MILLISECOND));
    }

    @Test
    void readOnlyAndSessionlessConnectionsStay() {
        client.isReadOnly = true;
        connect().session = 0;
        missTwoReports();
        reportAt(10_000);
        assertThat(sockets.closed).isEmpty();
    }

    @Test
    void stalenessBoundAppliesToEveryTimeout() {
        missTwoReports();
        at(9_999);
        assertThat(leases.isTooFarBehind()).isFalse();
        at(10_000);
        assertThat(leases.isTooFarBehind()).isTrue();
    }

    @Test
    void oneUnansweredReportProvesNoLag() {
        reportAt(250);
        at(20_000);
        assertThat(leases.isTooFarBehind()).isFalse();
    }

    @Test
    void reportsAfterAPauseGetAQuarterOfATick() {
        reportAt(20_000);
        reportAt(20_250);
        at(20_499);
        assertThat(leases.isTooFarBehind()).isFalse();
        at(20_500);
        assertThat(leases.isTooFarBehind()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"100, 10600", "5000, 11500"})
    void electionExcusesOneRoundTripUpToTheGrace(long roundTripMillis, long untilMillis) {
        missTwoReports();
        at(10_000);
        leases.onExpiryPaused(roundTripMillis * MILLISECOND);
        leases.onExpiryPaused(0);
        at(untilMillis - 1);
        assertThat(leases.isTooFarBehind()).isFalse();
        at(untilMillis);
        assertThat(leases.isTooFarBehind()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "5000, 5000, 0, 10124, false",
        "5000, 5000, 0, 10125, true",
        "5000, 5000, 1, 5969, true",
        "1000, 5000, 0, 6968, false",
        "1000, 5000, 0, 6969, true"
    })
    void idleClientStaysWhileConfirmationsAndDataArrive(
            long confirmedMillis, long progressMillis, int requests, long millis, boolean leaves) {
        client.submitted = requests;
        missTwoReports();
        reportAt(confirmedMillis).onConfirmed();
        at(progressMillis);
        leases.onProgress();
        reportAt(millis);
        assertThat(client.gone).isEqualTo(leaves);
    }

    @Test
    void confirmationsWithoutDataKeepNoClient() {
        missTwoReports();
        reportAt(5_000).onConfirmed();
        reportAt(5_969);
        assertThat(client.gone).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"10250, true", "10251, false"})
    void reportIsGivenUpAfterTheStalenessBound(long millis, boolean isOpen) {
        SessionReport first = reportAt(250);
        reportAt(500);
        reportAt(750);
        reportAt(millis);
        assertThat(first.isOpen()).isEqualTo(isOpen);
    }

    @Test
    void twoOldReportsRemainAsProofOfTheLag() {
        missTwoReports();
        reportAt(60_000);
        assertThat(client.gone).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"ALL, 1", "NONE, 0"})
    void servingServerLogsItsLagOnceEvenWithoutClients(ServingMode mode, int count) {
        server.mode = mode;
        connections.clients().onGone(client.id);
        missTwoReports();
        reportAt(750);
        reportAt(20_000);
        reportAt(21_000);
        assertThat(lagNotes()).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource({"1333333332, true", "1333333333, false"})
    void recoveryIsLoggedWithinAThirdOfTheShortestTimeout(long delayNanos, boolean isLogged) {
        SessionReport report = reportAt(1_000);
        leases.noteLag();
        server.now += delayNanos;
        answer(report);
        assertThat(lagNotes().contains(new LagNote(0))).isEqualTo(isLogged);
    }

    @Test
    void laggingLeaderStopsTheTimersOfTheClientsThatItRefuses() {
        long brief = sessions.create(4_000, 1, 1);
        expiry.onElected(server.now);
        missTwoReports();
        reportAt(2_000);
        expiry.onTick(nanos(2_000), true, (session, attachment, silentMillis) -> {});
        reportAt(2_750);
        Map<Long, Long> left = new TreeMap<>();
        expiry.eachDeadline(left::put);
        assertThat(left).isEqualTo(Map.of(brief, 3_750 * MILLISECOND, client.session, 11_000 * MILLISECOND));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 9999, 1",
        "0, 10000, 0",
        "5000, 14999, 1",
        "5000, 15000, 0",
        "299000, 299999, 1",
        "299000, 300000, 0"
    })
    void refusedClientKeepsItsSessionForFiveMinutesOfProgress(long progressMillis, long millis, int count) {
        expiry.abandoned().onHeard(client.session, client.attachment, server.now);
        at(progressMillis);
        leases.onProgress();
        at(millis);
        leases.onRefused(client.session, 0);
        assertThat(reportAt(millis).refusedSessions()).hasSize(count);
    }
}
