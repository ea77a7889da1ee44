package synod.feature.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

final class OtherPortsTest {
    @Test
    void namesOnlyThePortsThatListenAtTheReachedAddress() throws UnknownHostException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        OtherPorts ports = new OtherPorts(new InetSocketAddress(loopback, 8080), "none", new InetSocketAddress(2281));

        assertThat(ports.at(loopback)).containsExactly("adminPort=8080", "adminTls=none", "lockPort=2281");
        assertThat(ports.at(InetAddress.getByAddress(new byte[] {127, 0, 0, 2})))
                .containsExactly("lockPort=2281");
    }
}
