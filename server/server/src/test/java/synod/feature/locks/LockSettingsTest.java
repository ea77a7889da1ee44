package synod.feature.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.HostPort;
import synod.replica.members.list.ServerList;
import synod.server.Features;
import synod.server.config.ServerConfiguration;

final class LockSettingsTest {
    private static final String LOCKS =
            "dataDir=/d synod.locks.port=2281 synod.locks.dnsPort=53 synod.locks.cell=a.test ";
    private static final String TLS = " ssl.keyStore.location=/k.p12 ssl.trustStore.location=/t.p12";

    private static ServerConfiguration parse(String lines) {
        return Features.ALL
                .parser()
                .parse((LOCKS + lines).replace(' ', '\n'), "zoo.cfg", new TreeMap<>(), folder -> "1");
    }

    @ParameterizedTest
    @CsvSource({
        "clientPort=2181, ''",
        "clientPort=2181 clientPortAddress=10.0.0.1, 10.0.0.1",
        "clientPort=2181 clientPortAddress=, 127.0.0.1",
        "clientPort=2181 clientPortAddress=10.0.0.1 synod.locks.address=10.0.0.2, 10.0.0.2",
        "clientPort=2181 clientPortAddress=10.0.0.1 synod.locks.address=0.0.0.0, ''",
        "server.1=a:1:2;10.0.0.1:2181 server.2=b:1:2;10.0.0.2:2181, 10.0.0.1",
        "server.1=a:1:2;2181 server.2=b:1:2;2181, ''",
        "clientPort=2181 clientPortAddress=10.0.0.1 client.portUnification=true" + TLS + ", 10.0.0.1",
        "secureClientPort=2182 secureClientPortAddress=10.0.0.3" + TLS + ", 10.0.0.3",
        "clientPort=2181 clientPortAddress=10.0.0.1 secureClientPort=2182" + TLS + ", ''"
    })
    void portsListenWhereTheClientPortDoes(String lines, String host) {
        LockSettings settings = Objects.requireNonNull(parse(lines).find(LockKeys.GROUP));
        assertThat(settings.address()).isEqualTo(new HostPort(host, 2281));
        assertThat(settings.dns()).isEqualTo(new HostPort(host, 53));
    }

    @ParameterizedTest
    @CsvSource({
        "server.1=a:1:2;10.0.0.1:2181 server.2=b:1:2;10.0.0.2:2181, 10.0.0.2",
        "server.1=a:1:2;10.0.0.1:2181 server.2=b:1:2;10.0.0.2:2181 synod.locks.address=0.0.0.0, b",
        "server.1=a:1:2;10.0.0.1:2181 server.2=b:1:2;2181, b"
    })
    void dnsNamesTheAddressOnWhichAnotherServerListens(String lines, String host) {
        ServerConfiguration read = parse(lines);
        ServerList all = Objects.requireNonNull(read.ensemble()).list();
        assertThat(Objects.requireNonNull(read.find(LockKeys.GROUP))
                        .hostOf(all.servers().get(1), all))
                .isEqualTo(host);
    }

    @Test
    void requiredLoginsDoNotStopTheStart() {
        ServerConfiguration read = parse("clientPort=2181 enforce.auth.enabled=true enforce.auth.schemes=digest");
        assertThat(read.find(LockKeys.GROUP)).isNotNull();
        assertThat(read.warnings()).isEmpty();
    }
}
