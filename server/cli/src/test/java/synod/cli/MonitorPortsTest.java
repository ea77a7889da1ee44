package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MonitorPortsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Dcom.sun.management.jmxremote.port=PORT",
                "-Dcom.sun.management.jmxremote.rmi.port=PORT",
                "-Dcom.sun.management.jmxremote.local.port=PORT",
                "-javaagent:/exporter-1.0.jar=PORT:1.yaml",
                "-javaagent:exporter.jar=127.0.0.1:PORT:/rules.yaml",
                "-javaagent:exporter.jar=[::1]:PORT:/rules.yaml",
                "-agentlib:jdwp=transport=dt_socket,address=*:PORT,server=y",
                "-Dcom.sun.management.jmxremote.port=0",
                "-javaagent:other.jar=limit=9000",
                "-Dzookeeper.snapCount=9000"
            })
    void onlyFixedPortsMove(String option) {
        assertThat(MonitorPorts.forServer(2, option.replace("PORT", "9000"))).isEqualTo(option.replace("PORT", "9020"));
    }
}
