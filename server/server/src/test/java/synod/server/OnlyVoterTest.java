package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** The role that a server reports if it has no other servers. Probes of Kubernetes depend on it. */
final class OnlyVoterTest extends ServersTestCase {
    @Test
    void onlyVoterOfAnEnsembleIsItsLeader() throws IOException {
        ZooCfg.writeId(folder, 1);
        Server server = alone("standaloneEnabled=false\nserver.1=127.0.0.1:" + Ports.free() + ":1\n");
        assertThat(get(server, "/commands/monitor"))
                .containsPattern("\"server_state\" ?: ?\"leader\"")
                .contains("leading - broadcast", "synced_followers");
        assertThat(get(server, "/commands/leader")).containsPattern("\"is_leader\" ?: ?true");
    }

    @Test
    void serverWithoutAnEnsembleIsStandalone() throws IOException {
        assertThat(get(alone(""), "/commands/monitor")).containsPattern("\"server_state\" ?: ?\"standalone\"");
    }
}
