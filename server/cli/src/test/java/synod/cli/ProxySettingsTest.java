package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testkit.Ports;

/** Java takes the proxy of a connection from the default selector, which follows settings such as {@code http.proxyHost}. */
@Tag("full")
final class ProxySettingsTest {
    private final ProxySelector usual = ProxySelector.getDefault();
    private final List<URI> asked = new CopyOnWriteArrayList<>();

    @BeforeEach
    void recordQuestions() {
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                asked.add(uri);
                return List.of(Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException cause) {}
        });
    }

    @AfterEach
    void restore() {
        ProxySelector.setDefault(usual);
    }

    @ParameterizedTest
    @ValueSource(strings = {"member list --admin ", "get / --timeout 300ms --server ", "status --server "})
    void commandsConnectDirectly(String command) {
        int port = Ports.free();

        CommandRun run = CommandRun.of(List.of((command + "127.0.0.1:" + port).split(" ", -1)));

        assertThat(run.code()).as("the code of a server that does not answer").isEqualTo(3);
        assertThat(asked).noneMatch(uri -> uri.getPort() == port);
    }
}
