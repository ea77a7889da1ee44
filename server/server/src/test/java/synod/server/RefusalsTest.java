package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import synod.feature.Need;
import synod.replica.Capability;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.http.AdminAnswer;
import synod.testkit.ZooCfg;

/** Compares the needs of the features with the documentation, and with a server that uses ZAB. */
final class RefusalsTest extends ServersTestCase {
    private static final List<Need> NEEDS = Features.ALL.refusals().needs();

    /** Returns the names in the first column of the rows with this text in the second one. */
    private static Set<String> documented(String effect) throws IOException {
        String page = Files.readString(Path.of("../../docs/move/compatibility.md"));
        String table = page.substring(page.indexOf("| Not available with `synod.protocol=zab`"))
                .split("\n\n", 2)[0];
        return table.lines()
                .map(row -> row.split("\\|", -1))
                .filter(cells -> cells[2].contains(effect))
                .flatMap(cells ->
                        Pattern.compile("`([^`=]+)[^`]*`").matcher(cells[1]).results())
                .map(name -> name.group(1))
                .collect(Collectors.toSet());
    }

    private static Set<String> missingWithZab(Class<? extends Need> kind) {
        return NEEDS.stream()
                .filter(kind::isInstance)
                .filter(need -> !Capability.of(ServerProtocol.ZAB).contains(need.capability()))
                .flatMap(need -> need.names().stream())
                .collect(Collectors.toSet());
    }

    @Test
    void pageListsExactlyTheRefusedKeysAndRoutes() throws IOException {
        assertThat(documented("the server refuses to start;")).isEqualTo(missingWithZab(Need.OfKey.class));
        assertThat(documented("the endpoints refuse")).isEqualTo(missingWithZab(Need.OfRoutes.class));
    }

    private ZooCfg onlyVoter(String serverLine) throws IOException {
        return ZooCfg.member(folder, 1).with("standaloneEnabled=false", serverLine);
    }

    @Test
    void zabNamesItsKeyIfMultiPaxosHasWrittenTheData() throws IOException {
        String member = ZooCfg.serverLine(1);
        Server server = start(onlyVoter(member));
        awaitReady(server);
        close(server);

        assertThatThrownBy(() -> start(onlyVoter(member).with("synod.protocol=zab")))
                .hasMessageContaining("If Multi-Paxos has written the data, remove synod.protocol=zab");
        awaitReady(start(onlyVoter(member)));
    }

    @Test
    void serverWithZabGivesTheRefusalOfEachNeed() throws IOException {
        Server server = start(onlyVoter(ZooCfg.serverLine(1)).with(SUPER, "synod.protocol=zab"));
        awaitReady(server);

        for (Need need : NEEDS) {
            if (need instanceof Need.OfRoutes routes) {
                AdminAnswer refusal = routes.refusal().get();
                for (String name : routes.names()) {
                    String path = name.startsWith("/") ? name : "/commands/" + name.replace("*", "add");
                    assertThat(getAsSuper(server, path))
                            .as(path)
                            .startsWith("HTTP/1.1 " + refusal.status())
                            .contains(String.valueOf(refusal.error()));
                }
            }
        }
        assertThat(get(server, "/commands/member_change"))
                .as("the check of the caller comes first")
                .startsWith("HTTP/1.1 401");
    }
}
