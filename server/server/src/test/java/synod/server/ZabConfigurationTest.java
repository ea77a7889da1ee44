package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.wire.quorum.ServerProtocol;
import synod.server.config.ConfigurationException;
import synod.server.config.ServerConfiguration;

/** Tests the settings of a server in an ensemble of Apache ZooKeeper. */
class ZabConfigurationTest {
    private static final String SERVERS = """
            server.1=a:1:2
            server.2=b:1:2
            server.3=c:1:2
            """;

    private static ServerConfiguration parse(String lines) {
        String text = "dataDir=/data\nclientPort=2181\nsynod.protocol=zab\n" + lines;
        return Features.ALL.parser().parse(text, "zoo.cfg", new TreeMap<>(), folder -> "2");
    }

    @Test
    void zabNeedsOnlyServerLines() {
        assertThat(parse(SERVERS).protocol()).isEqualTo(ServerProtocol.ZAB);
        assertThatThrownBy(() -> parse(""))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("synod.protocol=zab needs an ensemble");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "synod.reads=lease",
                "synod.locks.port=7000",
                "observerMasterPort=2191",
                "oraclePath=/oracle",
                "multiAddress.enabled=true"
            })
    void settingThatDoesNotWorkIsRefused(String line) {
        assertThatThrownBy(() -> parse(SERVERS + line))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("synod.protocol=zab");
    }
}
