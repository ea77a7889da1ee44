package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** A proxy in front of a server has a wrong setting, and the server names that cause. */
final class ProxyMistakesTest extends ServersTestCase {
    private static final byte[] VERSION_1 = ascii("PROXY TCP4 192.0.2.1 192.0.2.2 50000 2181\r\n");
    private static final byte[] VERSION_2 =
            HexFormat.of().parseHex("0d0a0d0a000d0a515549540a2111000cc0000201c0000202c3500885");

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachPortNamesTheProxyProtocol(int version) throws IOException {
        int peer = Ports.free();
        int election = Ports.free();
        ZooCfg.writeId(folder, 1);
        Server server =
                alone("synod.protocol=zab\nstandaloneEnabled=false\nserver.1=127.0.0.1:" + peer + ":" + election);

        for (int port : List.of(server.clientPort(), server.adminPort(), peer, election)) {
            try (LoggedLines log = new LoggedLines();
                    Wire wire = new Wire(port)) {
                wire.sendRaw(version == 1 ? VERSION_1 : VERSION_2);

                assertThat(wire.isClosedByServer()).isTrue();
                assertThat(log.text()).contains("PROXY protocol", "send-proxy").doesNotContain("jute.maxbuffer");
            }
        }
    }

    @Test
    void emptyLinesBeforeARequestAreNoHeaderOfAProxy() throws IOException {
        assertThat(ask(alone(""), "\r\n\r\nGET /health/live", "")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void refusalNamesTheHeaderThatAProxyHasChanged() throws IOException {
        Server server = alone("");
        for (String request : List.of("POST /api/v1/login", "POST /api/v1/tree/a")) {
            assertThat(ask(server, request, "Origin: https://zk.example:8443\r\n"))
                    .startsWith("HTTP/1.1 403 ")
                    .contains("Host lacks the port", "$http_host")
                    .doesNotContain("only the console", "another site");
            assertThat(ask(server, request, "Origin: https://proxy.example\r\nSec-Fetch-Site: same-origin\r\n"))
                    .startsWith("HTTP/1.1 403 ")
                    .contains("name different hosts")
                    .doesNotContain("only the console", "another site");
            assertThat(ask(server, request, "Origin: https://zk.example:8443\r\nSec-Fetch-Site: same-site\r\n"))
                    .startsWith("HTTP/1.1 403 ")
                    .doesNotContain("proxy");
        }
        assertThat(ask(server, "POST /api/v1/login", "")).contains("Origin is missing");
    }

    private static String ask(Server server, String request, String headers) throws IOException {
        try (Wire wire = new Wire(server.adminPort())) {
            wire.sendRaw(ascii(request + " HTTP/1.1\r\nHost: zk.example\r\n" + headers + "\r\n"));
            return wire.rest();
        }
    }
}
