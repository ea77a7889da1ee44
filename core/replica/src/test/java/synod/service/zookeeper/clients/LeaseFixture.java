package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import synod.replica.log.ServingMode;
import synod.service.zookeeper.session.SessionExpiry;

/** A server that is up to date at time 0, with one client. The test answers the reports in place of the leader. */
abstract class LeaseFixture extends SessionFixture {
    final SessionExpiry expiry = new SessionExpiry(sessions, server.settings.tickNanos());
    final List<ClientState> released = new ArrayList<>();
    final List<SessionReport> reports = new ArrayList<>();
    final SessionLeases leases = new SessionLeases(server, connections, expiry, released::add);
    final ClientState client = connect();

    @BeforeEach
    final void join() {
        server.mode = ServingMode.ALL;
        at(0);
        leases.reportTo(reports::add);
        leases.onLeaderReachable();
        answer(lastReport());
        leases.onJoining(client, TIMEOUT_MILLIS);
    }

    final void at(long millis) {
        server.now = nanos(millis);
        server.wallMillis = millis;
        leases.advance();
    }

    /** Runs a tick, which must send a report. */
    final SessionReport reportAt(long millis) {
        int before = reports.size();
        at(millis);
        leases.onTick();
        assertThat(reports).hasSize(before + 1);
        return lastReport();
    }

    final SessionReport lastReport() {
        return reports.get(reports.size() - 1);
    }

    static void answer(SessionReport report) {
        report.onConfirmed();
        report.onCaughtUp();
    }
}
