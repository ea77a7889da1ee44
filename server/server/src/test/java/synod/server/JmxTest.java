package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Set;
import javax.management.Attribute;
import javax.management.AttributeNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import synod.feature.jmx.JmxFeature;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** ZooKeeper's beans of a standalone server without HTTP ports. */
final class JmxTest extends ServersTestCase {
    private final MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    private final int port = Ports.free();
    private final String name = "org.apache.ZooKeeperService:name0=StandaloneServer_port" + port;

    private Server startWithBeans() throws IOException {
        ZooCfg file = ZooCfg.of(folder).withoutHttp().with("clientPort=" + port);
        return start(parse(file.text()), Features.ALL.with(new JmxFeature()), HostEnvironment.real());
    }

    private Set<ObjectName> names() throws JMException {
        return beans.queryNames(new ObjectName(name + ",*"), null);
    }

    @Test
    void beansFollowTheServerAndLeaveWithIt() throws Exception {
        Server server = startWithBeans();
        await(server::isServing);
        try (Wire wire = session(server)) {
            write(wire, "/a", "data");
            ObjectName own = new ObjectName(name);
            ObjectName tree = new ObjectName(name + ",name1=InMemoryDataTree");
            Await.until(() -> beans.isRegistered(tree)
                    && beans.getAttribute(tree, "NodeCount").equals(6));

            assertThat(names()).containsExactlyInAnyOrder(own, tree);
            assertThat(beans.getAttribute(own, "NumAliveConnections")).isEqualTo(1L);
            assertThat(beans.getAttribute(own, "PacketsReceived")).isEqualTo(2L);
            assertThat((Long) beans.getAttribute(own, "LogDirSize")).isPositive();
            assertThat(beans.invoke(tree, "countEphemerals", null, null)).isEqualTo(0);
            assertThatThrownBy(() -> beans.setAttribute(own, new Attribute("TickTime", 1)))
                    .isInstanceOf(AttributeNotFoundException.class)
                    .hasMessageContaining("change the configuration");

            beans.invoke(own, "resetLatency", null, null);
            Await.until(() -> beans.getAttribute(own, "AvgRequestLatency").equals(0.0));
            assertThat(beans.getAttribute(own, "PacketsReceived")).isEqualTo(2L);
            beans.invoke(own, "resetStatistics", null, null);
            Await.until(() -> beans.getAttribute(own, "PacketsReceived").equals(0L));
        }
        close(server);

        assertThat(names()).isEmpty();
    }
}
