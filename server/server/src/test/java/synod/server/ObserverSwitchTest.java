package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** An observer joins during a migration, and is removed before the way back. */
@Tag("full")
final class ObserverSwitchTest extends ServersTestCase {
    private final List<String> lines = new ArrayList<>();

    private Server start(int number, int listed) throws IOException {
        for (int id = lines.size() + 1; id <= 4; id++) {
            lines.add("server.%d=127.0.0.1:%d:%d%s;127.0.0.1:%d\n"
                    .formatted(id, Ports.free(), Ports.free(), id == 4 ? ":observer" : "", Ports.free()));
        }
        return start(ZooCfg.member(folder.resolve(Integer.toString(number)), number)
                .without("clientPort", "clientPortAddress")
                .with(SUPER, "synod.protocol=zab", "reconfigEnabled=true", "maxSessionTimeout=10000", "skipACL=yes")
                .with(lines.subList(0, listed)));
    }

    private static String status(Server server) {
        return get(server, "/commands/migration").replaceAll("\\s", "");
    }

    private void switchTo(String protocol) {
        Await.until(() -> {
            servers.forEach(server -> getAsSuper(server, "/commands/migration_switch?to=" + protocol));
            return servers.stream()
                    .allMatch(
                            server -> status(server).contains("\"protocol\":\"" + protocol + "\",\"is_serving\":true"));
        });
    }

    /** Adds the observer after an earlier change, so that it catches up through members without it. */
    private Server addObserverAfterSwitch() throws IOException {
        for (int number = 1; number <= 3; number++) {
            start(number, 3);
        }
        switchTo("paxos");
        Reconfig.remove(servers.get(0), 9);
        try (Wire wire = session(servers.get(0))) {
            for (int i = 0; i < 30; i++) {
                write(wire, "/" + i, "x".repeat(300_000));
            }
        }
        Reconfig.add(servers.get(0), lines.get(3));
        Server observer = start(4, 4);
        await(observer::isServing);
        return observer;
    }

    @Test
    void observerSaysThatItIsNoMemberOnlyAfterItsRemoval() throws IOException {
        try (LoggedLines log = new LoggedLines()) {
            addObserverAfterSwitch();
            assertThat(log.text()).doesNotContain("is no member");

            Reconfig.remove(servers.get(0), 4);
            log.await("this server is no member");
        }
    }

    @Test
    void wayBackDoesNotAskForTheRemovedObserver() throws IOException {
        for (int number = 1; number <= 4; number++) {
            start(number, 4);
        }
        switchTo("paxos");
        Reconfig.remove(servers.get(0), 4);

        assertThat(status(servers.get(0))).contains("\"members\":[1,2,3]");
        Await.text(() -> status(awaitLeader()), "Ifitwasremoved,stopit");

        close(servers.get(3));
        Await.text(() -> status(awaitLeader()), "\"is_obstacle_brief\":true");
        switchTo("zab");
    }
}
