package synod.service.zookeeper.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.LogLine;
import synod.replica.log.CloseReason;

/** Bytes pass only with a lease and a recent state. The client's lease ends at 5 s, and the state is recent until 20 s. */
final class LeasedPortTest extends SessionFixture {
    private final LeasedPort port = server.leased;
    private final ClientState client = connect();

    @BeforeEach
    void grantLease() {
        client.sendsUntil = nanos(5_000);
        port.setRecentUntil(nanos(20_000));
    }

    private void at(long millis) {
        port.advance(nanos(millis), millis);
    }

    private List<ClientState> renew() {
        client.sendsUntil = nanos(20_000);
        return port.release();
    }

    /** Returns a connection without a lease whose output takes this much memory, including 32 bytes of overhead. */
    private ClientState holding(int bytes) {
        ClientState connection = connect();
        write(connection, "x".repeat(bytes - 32));
        return connection;
    }

    @Test
    void bytesPassUntilTheLeaseEnds() {
        at(4_999);
        write(client, "a");
        assertThat(port.holds(client)).isFalse();
        at(5_000);
        write(client, "b");
        assertThat(sockets.calls).containsExactly("1 gets a");
        assertThat(port.holds(client)).isTrue();
    }

    @Test
    void localSessionNeedsOnlyARecentState() {
        client.isLocal = true;
        at(19_999);
        assertThat(port.admitsReply(client)).isTrue();
        at(20_000);
        assertThat(port.admitsReply(client)).isFalse();
    }

    @Test
    void leaseDoesNotCoverAStaleState() {
        client.sendsUntil = nanos(30_000);
        at(20_000);
        assertThat(port.admitsReply(client)).isFalse();
    }

    @Test
    void readOnlyClientNeverWaits() {
        client.isReadOnly = true;
        at(30_000);
        assertThat(port.admitsReply(client)).isTrue();
    }

    @Test
    void connectionWithoutASessionNeverWaits() {
        at(30_000);
        port.reply(9, new byte[] {'a'}, 0, 1);
        assertThat(sockets.calls).containsExactly("9 gets a");
    }

    @Test
    void laterBytesDoNotOvertakeHeldOnes() {
        at(5_000);
        write(client, "a");
        client.sendsUntil = nanos(6_000);
        write(client, "b");
        assertThat(sockets.calls).isEmpty();
        assertThat(port.release()).containsExactly(client);
        assertThat(sockets.calls).containsExactly("1 resumes", "1 gets a", "1 gets b");
        assertThat(port.takeBlocked()).isEmpty();
        assertThat(port.holds(client)).isFalse();
    }

    @Test
    void heldOutputDelaysNoOtherConnection() {
        holding(100);
        write(client, "a");
        assertThat(sockets.calls).containsExactly("1 gets a");
    }

    @Test
    void connectionIsBlockedAgainByEachReleaseThatItMisses() {
        ClientState other = holding(100);
        assertThat(port.takeBlocked()).containsExactly(other);
        assertThat(port.takeBlocked()).isEmpty();
        assertThat(port.release()).isEmpty();
        assertThat(port.takeBlocked()).containsExactly(other);
    }

    @Test
    void backlogNeedsALeaseToo() {
        port.onDraining(client);
        assertThat(sockets.calls).containsExactly("1 resumes");
        at(5_000);
        port.onDraining(client);
        assertThat(sockets.calls).containsExactly("1 resumes");
        assertThat(renew()).containsExactly(client);
        assertThat(sockets.calls).containsExactly("1 resumes", "1 resumes");
        assertThat(port.takePostponing()).isEmpty();
    }

    @Test
    void repliesAndDrainingPostponeTheExpectedPing() {
        client.pings.onPing(nanos(2_000));
        at(3_000);
        client.hasUnsentReply = true;
        write(client, "reply");
        assertThat(client.hasUnsentReply).isFalse();
        assertThat(client.pings.isOverdue(nanos(7_000))).isFalse();
        at(4_000);
        port.onDraining(client);
        assertThat(client.pings.isOverdue(nanos(8_000))).isFalse();
        assertThat(client.pings.isOverdue(nanos(8_001))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "4001, false, false, true",
        "4000, false, false, false",
        "4001, true, false, false",
        "4001, false, true, false"
    })
    void eventThatMayPostponeAPingAsksToRenewAGlobalSession(
            long millis, boolean isLocal, boolean isReadOnly, boolean asks) {
        client.isLocal = isLocal;
        client.isReadOnly = isReadOnly;
        at(millis);
        write(client, "event");
        assertThat(port.takePostponing().contains(client)).isEqualTo(asks);
    }

    @Test
    void heldEventPostponesThePingWhenItLeaves() {
        at(5_000);
        write(client, "event");
        assertThat(port.takePostponing()).isEmpty();
        renew();
        assertThat(port.takePostponing()).containsExactly(client);
    }

    @ParameterizedTest
    @CsvSource({"false, false, false", "true, true, false", "true, false, true"})
    void releaseRemembersAReplyInTheCurrentBatch(boolean hasFrames, boolean hasOnlyEvents, boolean hasReply) {
        at(5_000);
        client.hasUnsentReply = true;
        write(client, "reply");
        client.out = hasFrames ? new ByteWriter(8) : null;
        client.hasOnlyEvents = hasOnlyEvents;
        renew();
        assertThat(client.hasUnsentReply).isEqualTo(hasReply);
    }

    @Test
    void overflowDropsTheLargestOutputsUntilAQuarterIsFree() {
        List<ClientState> all = List.of(holding(150), holding(240), holding(190), holding(220), holding(200));
        assertThat(all).as("exactly at the limit").noneMatch(port::hasOverflowed);
        port.takeBlocked();
        ClientState last = holding(210);
        assertThat(all).filteredOn(port::hasOverflowed).containsExactly(all.get(1), all.get(3));
        assertThat(port.hasOverflowed(last)).isFalse();
        assertThat(port.hasOverflowed(client)).isFalse();
        assertThat(port.takeBlocked()).containsExactlyInAnyOrder(last, all.get(1), all.get(3));
    }

    @Test
    void outputBeyondTheHeapWaitsInTheBacklogAndKeepsItsOrder() {
        sockets.parked = new TreeMap<>();
        at(5_000);
        String large = "x".repeat(HELD_BYTES);
        List.of("a", large, "b").forEach(text -> write(client, text));
        assertThat(port.hasOverflowed(client)).isFalse();
        assertThat(port.release()).isEmpty();
        assertThat(sockets.calls).isEmpty();
        assertThat(renew()).containsExactly(client);
        assertThat(sockets.calls).containsExactly("1 resumes", "1 gets a", "1 gets " + large, "1 gets b");
    }

    @Test
    void onlyTheLimitForUnreadRepliesDisconnectsAWaitingClient() {
        sockets.parked = new TreeMap<>();
        for (int i = 0; i < 8; i++) {
            write(connect(), "x".repeat(HELD_BYTES));
            server.unread.onWritten();
        }
        assertThat(sockets.closed).isEmpty();
        ClientState largest = holding(2 * HELD_BYTES + 32);
        server.unread.onWritten();
        assertThat(sockets.closed).containsEntry(largest.id, CloseReason.NOT_READING);
        assertThat(sockets.notes).anyMatch(note -> note.logLine().text().contains("unread replies"));
    }

    @Test
    void serverLogsWhyItDisconnects() {
        connections.clients().close(client, CloseReason.LEASE_ENDED);
        assertThat(sockets.notes).singleElement().satisfies(note -> {
            assertThat(note.logLine().level()).isEqualTo(LogLine.Level.INFO);
            assertThat(note.logLine().text()).contains(Long.toHexString(client.session), "not renewed in time");
        });
    }

    @Test
    void nothingFollowsDroppedBytes() {
        at(5_000);
        write(client, "x".repeat(HELD_BYTES));
        write(client, "a");
        assertThat(renew()).isEmpty();
        port.close(client.id, CloseReason.SESSION_CLOSED);
        assertThat(sockets.calls).containsExactly("1 resumes", "1 closes");
    }

    @Test
    void sentAndClosedOutputFreesItsMemory() {
        at(5_000);
        write(client, "a");
        renew();
        port.close(holding(100).id, CloseReason.NOT_SERVING);
        assertThat(port.hasOverflowed(holding(HELD_BYTES))).isFalse();
    }

    @Test
    void closeDropsHeldBytes() {
        at(5_000);
        write(client, "a");
        port.close(client.id, CloseReason.SESSION_EXPIRED);
        assertThat(port.takeBlocked()).isEmpty();
        assertThat(renew()).isEmpty();
        assertThat(sockets.calls).containsExactly("1 closes");
    }

    @Test
    void finalReplyNeedsNoLease() {
        at(5_000);
        write(client, "a");
        port.close(client.id, CloseReason.SESSION_CLOSED);
        assertThat(sockets.calls).containsExactly("1 resumes", "1 gets a", "1 closes");
    }

    @Test
    void callsWithoutBytesNeedNoLease() {
        at(30_000);
        port.flushReplies();
        port.logIn(client.id, Bytes.EMPTY);
        port.setReading(client.id, false);
        port.note(new LagNote(1));
        assertThat(sockets.calls).containsExactly("flush", "1 logs in", "1 reading false");
        assertThat(sockets.notes).containsExactly(new LagNote(1));
        assertThat(port.backlog()).isSameAs(sockets.backlog());
    }
}
