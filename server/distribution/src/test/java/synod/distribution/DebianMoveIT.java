package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Moves from Debian's package of ZooKeeper to Synod's, under systemd, and then purges the old one. */
final class DebianMoveIT extends PodTestCase {
    private static final String PREPARE = """
            dpkg -i synod_*_all.deb
            systemctl stop zookeeper
            rm -rf /var/lib/zookeeper/version-2
            cd /etc/zookeeper/conf
            echo 1 >myid
            sed -i 's,^dataDir=.*,dataDir=/var/lib/zookeeper,' zoo.cfg
            echo 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_bob="secret"; };' >jaas.conf
            echo 'JAVA_OPTS="-Xmx200m -XX:TieredStopAtLevel=1 -Djava.security.auth.login.config=/etc/zookeeper/conf/jaas.conf"' >>environment
            printf '%s\\n' '[Unit]' Requires=zookeeper.service After=zookeeper.service '[Service]' 'ExecStart=/bin/sleep infinity' \\
                >/etc/systemd/system/broker.service
            """;

    private static final String PURGE = """
            pid=$(systemctl show --value -p MainPID synod)
            dpkg --purge zookeeperd zookeeper
            test ! -e /var/lib/zookeeper -a ! -e /etc/zookeeper/conf/myid
            rm -rf /etc/zookeeper
            test "$(systemctl show --value -p MainPID synod)" = "$pid"
            systemctl stop broker synod zookeeper
            systemctl start broker
            systemctl is-active synod
            systemctl is-enabled synod
            """;

    @Test
    void aStandaloneServerKeepsItsDataAndItsSettings() throws Exception {
        Pod machine = machineWithZooKeeper("machine");
        // The root of the machine is an overlay, which renames only directories that are new in it.
        machine.succeed(PREPARE + """
                cd /var/lib; cp -a zookeeper new; rm -r zookeeper; mv new zookeeper
                systemctl start zookeeper broker
                """);
        awaitServing(machine);
        machine.succeed("synod create /kept value");

        // The operator takes the steps in a wrong order first.
        assertThat(machine.succeed("""
                        systemctl stop zookeeper
                        synod migrate adopt 2>&1 && exit 1
                        systemctl start synod && exit 1
                        test "$(systemctl show --value -p ExecMainStatus synod)" = 6
                        HOME=/var/lib/synod setpriv --reuid synod --regid synod --clear-groups synod doctor /etc/synod/zoo.cfg && exit 1
                        systemctl start zookeeper broker
                        """)).contains("/var/lib/zookeeper was not moved", "would take port 2181");
        awaitServing(machine);

        assertThat(machine.succeed("synod migrate adopt --dry-run; test -d /var/lib/zookeeper/version-2"))
                .contains("/var/lib/zookeeper -> /var/lib/synod", "Nothing was changed");
        PageSection section = PageSection.of("packages.md", "If the machine runs Apache ZooKeeper");
        section.assertShownIn(machine.succeed(section.script() + "systemctl is-active broker"));
        assertThat(machine.exec("synod doctor").output()).doesNotContain("borrowed-files");
        assertThat(machine.succeed("synod migrate adopt")).contains("uses none of its files");

        machine.succeed(PURGE);
        awaitServing(machine);
        assertThat(machine.succeed("synod get /kept --auth sasl:bob:secret")).contains("value");
        machine.succeed("grep -z -e -Xmx200m /proc/$(systemctl show --value -p MainPID synod)/cmdline");
    }

    @Test
    void settingsThatSynodRefusesLeaveZooKeeperRunning() throws Exception {
        Pod machine = machineWithZooKeeper("machine");
        machine.succeed(PREPARE + "cp zoo.cfg /root/zoo.cfg; systemctl start zookeeper");
        awaitServing(machine);
        String process = "systemctl show --value -p MainPID zookeeper";
        String before = machine.succeed(process);

        Map<String, String> refusals = Map.of(
                "snapcount=5", "did you mean snapCount?",
                "fips-mode=true", "forbids DIGEST-MD5",
                "authProvider.1=com.example.Own", "asks for a protection",
                "secureClientPort=2281 ssl.keyStore.location=/missing.p12 ssl.clientAuth=none", "/missing.p12");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            machine.succeed(
                    "(cat /root/zoo.cfg; printf '\\n%s' " + refusal.getKey() + ") >/etc/zookeeper/conf/zoo.cfg");

            assertThat(machine.succeed("synod migrate adopt 2>&1 && exit 1; true"))
                    .contains(refusal.getValue());
            assertThat(machine.succeed(process)).isEqualTo(before);
        }
        machine.succeed("test -d /var/lib/zookeeper/version-2 -a ! -e /etc/synod-adoption.json");
    }

    @Test
    void aServiceThatStillUsesTheOldDirectoryGetsItsOwn() throws Exception {
        Pod machine = machineWithZooKeeper("machine");
        machine.succeed(PREPARE + """
                systemctl disable zookeeper
                cp zoo.cfg /etc/synod/zoo.cfg
                chown -R synod: /var/lib/zookeeper
                systemctl enable --now synod
                synod create /kept value
                """);
        assertThat(machine.exec("synod doctor").output()).contains("borrowed-files", "/var/lib/zookeeper");

        // The directory of the package is a disk of its own here, so the command has to copy.
        machine.succeed("""
                mount -t tmpfs tmpfs /var/lib/synod
                synod migrate adopt
                dpkg --purge zookeeperd zookeeper
                systemctl restart synod
                """);
        assertThat(machine.succeed("synod get /kept")).contains("value");
    }

    @Test
    void anEnsembleMovesOneMachineAfterTheOther() throws Exception {
        List<Pod> machines =
                List.of(machineWithZooKeeper("zk1"), machineWithZooKeeper("zk2"), machineWithZooKeeper("zk3"));
        for (Pod machine : machines) {
            machine.succeed(PREPARE + """
                    printf 'server.%s:2888:3888\\n' 1=zk1 2=zk2 3=zk3 >>zoo.cfg
                    hostname | tr -d zk >myid
                    systemctl start zookeeper broker
                    """);
        }
        machines.forEach(this::awaitServing);
        Pod first = machines.get(0);
        first.succeed("synod create /kept value");
        assertThat(first.exec("synod migrate adopt").output()).contains("run synod migrate takeover");

        for (Pod machine : machines) {
            machine.succeed("synod migrate takeover --watch 0");
        }
        assertThat(first.exec("synod migrate adopt").output()).contains("run synod migrate switch and finish");
        for (Pod machine : machines) {
            machine.succeed("if printf srvr | nc localhost 2181 | grep 'Mode: leader'; then synod migrate switch; fi");
        }
        machines.forEach(this::awaitServing);
        first.succeed("synod migrate finish --apply");

        for (Pod machine : machines) {
            machine.succeed("synod migrate adopt; systemctl is-active broker");
        }
        for (Pod machine : machines) {
            machine.succeed(PURGE);
            awaitServing(machine);
            assertThat(machine.succeed("synod get /kept --auth sasl:bob:secret"))
                    .contains("value");
        }
    }
}
