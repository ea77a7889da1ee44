package synod.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.client.Client;
import synod.server.Server;
import synod.testkit.Http;
import synod.testkit.ZooCfg;

/** A protocol switch does not begin if its pause reaches the timeout of a session. */
@Tag("full")
final class SwitchPauseRefusalTest {
    @Test
    void commandAndEndpointNeedConsent(@TempDir Path folder) throws Exception {
        try (LocalServers servers = new LocalServers()) {
            Server server = servers.start(ZooCfg.member(folder.resolve("1"), 1)
                    .with(
                            ZooCfg.SUPER_USER,
                            "synod.protocol=zab",
                            "standaloneEnabled=false",
                            ZooCfg.serverLine(1),
                            "minSessionTimeout=2000",
                            "maxSessionTimeout=2000"));
            servers.awaitServing();
            Http admin = Http.at(server.adminPort()).as("digest super:test");
            Path login = Files.writeString(folder.resolve("login"), "digest:super:test");
            String line = "migrate switch --admin 127.0.0.1:" + server.adminPort() + " --auth-file " + login;

            try (Client _ = LocalServers.connect("127.0.0.1:" + server.clientPort())) {
                CommandRun refused = CommandRun.of(List.of(line.split(" ", -1)));
                assertThat(refused.text()).contains("no switch", "--accept-pause");
                assertThat(refused.code()).isOne();
                assertThat(admin.get("/commands/migration_switch?to=paxos").body())
                        .contains("accept_pause=true");
                assertThat(admin.get("/commands/migration").body()).contains("\"zab\"");

                assertThat(CommandRun.of(List.of((line + " --accept-pause").split(" ", -1)))
                                .text())
                        .contains("All servers use Multi-Paxos");
            }
        }
    }
}
