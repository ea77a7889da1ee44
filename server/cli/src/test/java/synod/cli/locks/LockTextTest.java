package synod.cli.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import synod.client.Servers;
import synod.client.lock.CellUsage;
import synod.client.lock.LockList;
import synod.client.lock.LockList.Lock;
import synod.client.lock.LockList.Owner;
import synod.client.lock.LockList.Use;
import synod.client.lock.LockServiceException;
import synod.testkit.Ports;

class LockTextTest {
    private static final Map<Long, Owner> OWNERS = Map.of(
            1L, new Owner("one", List.of("ip:10.0.0.1"), 9_000),
            2L, new Owner("two", List.of(), 0),
            3L, new Owner("", List.of(), 0));

    private static Use use(long session, boolean isShared) {
        return new Use(session, isShared, false, 1_000);
    }

    private static Lock lock(String path, List<Use> holders, Use... queue) {
        return new Lock(path, 4, holders, List.of(queue));
    }

    private static LockList list(Lock... locks) {
        return new LockList(List.of(locks), OWNERS);
    }

    @Test
    void tableShowsHoldersAndQueue() {
        LockList list = list(lock("/a", List.of(use(1, false)), use(2, true), use(3, false)));
        assertThat(LockText.table(list, 63_000)).isEqualTo("""
                        LOCK  STATE     MODE       FOR    CLIENT
                        /a    held      exclusive  1m 2s  session 1 (one)
                        /a    waits, 1  shared     1m 2s  session 2 (two)
                        /a    waits, 2  exclusive  1m 2s  session 3
                        """);
        assertThat(LockText.holders(list, "a")).isEqualTo(": held by session 1 (one)");
        assertThat(LockText.table(list(), 0)).isEqualTo("No lock is in use.\n");
    }

    @Test
    void jsonHasOneLinePerLock() {
        assertThat(LockText.json(list(lock("/a", List.of(use(1, false))))))
                .containsExactly("{\"path\":\"/a\",\"service\":\"locks\",\"generation\":4,"
                        + "\"holders\":[{\"session\":1,\"mode\":\"exclusive\","
                        + "\"lockDelay\":false,\"since\":1000,\"label\":\"one\",\"principals\":[\"ip:10.0.0.1\"],"
                        + "\"leaseMillis\":9000}],\"queue\":[]}");
    }

    @Test
    void circleIsDeadlock() {
        LockList list = list(
                lock("/a", List.of(use(1, false)), use(2, false)),
                lock("/b", List.of(use(2, false)), use(3, false)),
                lock("/c", List.of(use(3, false)), use(1, false)));
        assertThat(WaitForGraph.of(list).deadlockText())
                .contains("session 1 (one) waits for /c of session 3")
                .contains("session 2 (two) waits for /a of session 1")
                .contains("session 3 waits for /b of session 2");
        assertThat(WaitForGraph.of(list).dot()).contains("2 -> 1 [label=\"/a\"];");
    }

    @Test
    void sharedRequestsWaitOnlyForExclusiveOnes() {
        LockList list = list(lock("/a", List.of(use(1, true)), use(2, false), use(3, true)));
        assertThat(WaitForGraph.of(list).dot())
                .contains("2 -> 1")
                .contains("3 -> 2")
                .doesNotContain("3 -> 1");
        assertThat(WaitForGraph.of(list).deadlockText()).isEmpty();
    }

    @Test
    void theLockPortOfASilentServerFollowsItsClientPort() throws IOException {
        try (ServerSocket silent = Ports.listen()) {
            int port = silent.getLocalPort();
            LockServers options = CommandLine.populateCommand(new LockServers(), "--connect-timeout", "50ms");

            assertThat(options.beside(Servers.parse("127.0.0.1:" + port))).isEqualTo("127.0.0.1:" + (port + 100));
        }
    }

    @Test
    void usageHasOneLineForEachPrincipal() {
        CellUsage usage = new CellUsage(
                List.of(
                        new CellUsage.Principal("digest:a\n", 1, 2, 3_000, 4, 5, 6),
                        new CellUsage.Principal("", 0, 2, 517, 0, 0, 0)),
                7);
        assertThat(LockText.table(usage)).isEqualTo("""
                        PRINCIPAL     SESSIONS  NODES  BYTES  LOCKS  CACHED  OBSERVED
                        digest:a?     1         2      3000   4      5       6
                        (super user)  0         2      517    0      0       0
                        7 principals that use less are not shown.
                        """);
        assertThat(LockText.json(usage).get(0)).contains("\"bytes\":3000", "\"observed\":6");
    }

    @Test
    void refusalForAQuotaAlsoNamesFullData() {
        assertThat(LockText.refusal(LockServiceException.Reason.OVER_QUOTA, "text"))
                .startsWith("text. Or the memory limit is reached")
                .contains("synod doctor");
        assertThat(LockText.refusal(LockServiceException.Reason.BUSY, "text")).isEqualTo("text");
    }
}
