package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.testkit.HttpDecoy;
import synod.testkit.Ports;

/** A server forwards credentials only to a process that is known to be the member. */
@Tag("full")
final class MemberPortsTest extends ApiTestCase {
    private void awaitRefusal(Server asked, int member, String reason) {
        await(() -> ask(asked, viewer, "GET sessions?member=" + member).body().contains(reason));
        assertRefused(ask(asked, viewer, "GET sessions?member=" + member), 502, "unreachable");
    }

    private void awaitAnswer(Server asked, int member) {
        await(() -> ask(asked, viewer, "GET now?member=" + member).body().contains("\"server\":{\"id\":" + member));
    }

    @Test
    void membersFindEachOtherWithoutASettingAndAfterARestart() throws IOException {
        Server first = member(1, sharedTokens());
        awaitRefusal(first, 2, "its admin port is unknown");
        Server second = member(2, sharedTokens());
        awaitAnswer(first, 2);
        awaitAnswer(second, 1);

        close(second);
        member(2, sharedTokens());

        awaitAnswer(first, 2);
    }

    @Test
    void programThatHasTakenThePortOfAMemberGetsNothing() throws IOException {
        try (HttpDecoy decoy = new HttpDecoy(Ports.listen(), "200 OK")) {
            member(2, sharedTokens() + "admin.serverPort=" + decoy.port());
            Server first = member(1, sharedTokens());

            awaitRefusal(first, 2, "it has no admin port");

            assertThat(decoy.received()).isEmpty();
        }
    }

    @Test
    void programAtTheAnnouncedOrTheConfiguredPortGetsNoCredentials() throws IOException {
        int port = Ports.free();
        try (HttpDecoy mapped = new HttpDecoy(Ports.listen(), "200 OK")) {
            Server second = member(2, sharedTokens() + "admin.serverPort=" + port);
            Server third = member(3, sharedTokens());
            Server first = member(1, sharedTokens() + "synod.admin.serverPorts=3:" + mapped.port());
            List.of(first, second, third).forEach(ServersTestCase::awaitReady);
            awaitAnswer(first, 2);
            close(second);

            try (HttpDecoy successor = new HttpDecoy(Ports.listen(port), "200 OK")) {
                awaitRefusal(first, 2, "has not proved that it is this member");
                awaitRefusal(first, 3, "has not proved that it is this member");

                assertThat(List.of(successor.received(), mapped.received()))
                        .allSatisfy(text ->
                                assertThat(text).contains("OPTIONS /").doesNotContainIgnoringCase("authorization"));
            }
        }
    }

    @Test
    void withZabOnlyAConfiguredPortIsUsed() throws IOException {
        String zab = sharedTokens() + "synod.protocol=zab\n";
        Server second = member(2, zab);
        member(3, zab);
        Server first =
                member(1, zab + "synod.admin.serverPorts=2:" + ports(second).adminPort());
        awaitServing();

        awaitAnswer(first, 2);
        awaitRefusal(second, 1, "set synod.admin.serverPorts");
    }
}
