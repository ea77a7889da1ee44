package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.server.process.ExitCode;

/** The Debian package on a system that mmdebstrap has made. Its systemd runs the unit. Items 94 to 96. */
final class DebianPackageIT extends PodTestCase {
    private static final String INSTALL = "dpkg -i synod_*_all.deb";
    private static final String UNIT = "/usr/lib/systemd/system/synod.service";

    private static String property(Pod machine, String name) throws Exception {
        return machine.succeed("systemctl show --value -p " + name + " synod").strip();
    }

    /** Starts the service, which must fail for good. Returns its exit code. */
    private static int failedStart(Pod machine) throws Exception {
        machine.succeed("systemctl reset-failed; ! systemctl start synod");
        assertThat(property(machine, "SubState")).isEqualTo("failed");
        return Integer.parseInt(property(machine, "ExecMainStatus"));
    }

    /** Root runs the doctor. Only the speed of the disk, which depends on the machine of the test, may cause a finding. */
    private static void assertDoctorPasses(Pod machine) throws Exception {
        Pod.Result result = machine.exec("synod doctor");
        assertThat(result.output())
                .contains("Checked /etc/synod/zoo.cfg")
                .doesNotContainPattern("(?m)^(ERROR|WARNING) .*\n(?!.*fsync)");
        assertThat(result.code()).as(result.output()).isEqualTo(result.output().contains("WARNING") ? 1 : 0);
    }

    private static void assertSettingsCheckSeesTheNextStart(Pod machine) throws Exception {
        String check = "setpriv --reuid synod --regid synod --clear-groups env SYNOD_CACHE="
                + " synod upgrade check --config /etc/synod/zoo.cfg";
        machine.succeed("""
                cp /etc/default/synod /shared/default
                install -D /bin/true /opt/old/bin/java
                echo 'JAVA_VERSION="17.0.15"' >/opt/old/release
                echo JAVA_HOME=/opt/old >>/etc/default/synod
                """);
        assertThat(machine.succeed("! " + check)).contains("the version of /opt/old/bin/java is 17");

        assertThat(machine.succeed("cp /shared/default /etc/default/synod; " + check))
                .contains("the Java of process", "accepts these settings");
    }

    @Test
    void unitIsReadyWithoutAQuorumAndOpensTheDnsPort() throws Exception {
        Pod machine = machine();
        machine.succeed(INSTALL + """

                printf 'server.%s\\n' 1=machine:2888:3888 2=localhost:1:1 3=localhost:2:2 >>/etc/synod/zoo.cfg
                echo synod.stop.patienceMillis=0 >>/etc/synod/zoo.cfg
                printf 'synod.locks.%s\\n' port=2281 cell=locks.test dnsPort=53 >>/etc/synod/zoo.cfg
                echo 1 >/var/lib/synod/myid
                systemctl start synod
                """);
        assertThat(machine.succeed("stat -c %U /var/lib/synod/synod; nc -z localhost 2181 && nc -z localhost 53"))
                .startsWith("synod\n");
        await("the status", () -> property(machine, "StatusText").equals("no leader: waiting for the other servers"));
        String sign = property(machine, "WatchdogTimestampMonotonic");
        await(
                "a sign of life",
                () -> !property(machine, "WatchdogTimestampMonotonic").equals(sign));

        machine.succeed("systemctl stop synod");
        assertThat(property(machine, "Result")).isEqualTo("success");
    }

    @Test
    void unitIsValidAndRestartsOnlyIfThatCanHelp() throws Exception {
        Pod machine = machine();
        machine.succeed(INSTALL);
        assertThat(machine.succeed("systemd-analyze verify " + UNIT)).isEmpty();
        String hopeless = Stream.of(ExitCode.CONFIGURATION, ExitCode.DISK, ExitCode.INVARIANT, ExitCode.DATA_FOLDER)
                .map(code -> Integer.toString(code.code()))
                .collect(Collectors.joining(" "));
        assertThat(machine.succeed("cat " + UNIT)).contains("\nRestartPreventExitStatus=" + hopeless + "\n");

        machine.succeed("echo SYNOD_CACHE= >>/etc/default/synod; systemctl start synod; systemctl kill -s KILL synod");
        await("a restart", () -> property(machine, "NRestarts").equals("1"));
        machine.succeed("systemctl stop synod");

        machine.succeed("echo SYNOD_OPTS=-XX:MaxMetaspaceSize=8m >>/etc/default/synod; ! systemctl start synod");
        assertThat(property(machine, "SubState")).isNotEqualTo("failed");
        awaitProbe(machine, "journalctl -u synod | grep -e OutOfMemoryError");
        machine.succeed("systemctl stop synod");

        for (String wrong : List.of("-Xmx4gb", "-XX:+UseG2GC", "-javaagent:/missing.jar=9404")) {
            machine.succeed("echo SYNOD_OPTS=" + wrong + " >>/etc/default/synod");
            assertThat(failedStart(machine)).as(wrong).isEqualTo(2);
        }
        awaitProbe(machine, "journalctl -u synod | grep 'Invalid maximum heap size: -Xmx4gb'");

        machine.succeed("echo SYNOD_OPTS= >>/etc/default/synod; cd /var/lib/synod/synod; rm lock; mkdir lock");
        assertThat(failedStart(machine)).isEqualTo(6);
        machine.succeed("echo tickTime=slow >>/etc/synod/zoo.cfg");
        assertThat(failedStart(machine)).isEqualTo(2);
    }

    @Test
    void aStandaloneServerWithoutItsDiskDoesNotServe() throws Exception {
        Pod machine = machine();
        machine.succeed(INSTALL + """

                mount --bind /shared /var/lib/synod
                systemctl start synod
                synod create /kept value
                """);
        assertDoctorPasses(machine);

        machine.succeed("systemctl stop synod; umount /var/lib/synod");
        assertThat(failedStart(machine)).isEqualTo(6);
        awaitProbe(machine, "journalctl -u synod | grep 'all data is missing in /var/lib/synod'");

        assertThat(machine.succeed("mount --bind /shared /var/lib/synod; systemctl start synod; synod get /kept"))
                .contains("value");
    }

    @Test
    void theLastReleaseIsUpgradedAndComesBack() throws Exception {
        Path former = FormerRelease.last().files();
        Pod machine = machine();
        BuiltRelease.run(
                "sh",
                "-ec",
                "cp \"$0\"/synod_*.deb \"$1\"",
                former.toString(),
                machine.volume("/shared") + "/former.deb");
        machine.succeed("""
                dpkg -i /shared/former.deb
                mkdir /shared/data; mount --bind /shared/data /var/lib/synod
                echo maxClientCnxns=7 >>/etc/synod/zoo.cfg
                echo SYNOD_OPTS=-Xmx200m >>/etc/default/synod
                systemctl enable --now synod
                synod create /former
                """);
        String pid = property(machine, "MainPID");
        String srvr = "printf srvr | nc localhost 2181 | grep version:";
        String formerVersion = machine.succeed(srvr);

        // Without a terminal, a question about a changed configuration would fail the command.
        assertThat(machine.succeed(INSTALL + "; synod create /meanwhile"))
                .contains("Restart one server after the other");
        assertThat(property(machine, "MainPID")).isEqualTo(pid);
        assertSettingsCheckSeesTheNextStart(machine);
        assertThat(machine.succeed(
                        "systemctl restart synod; systemctl is-enabled synod; synod create /new; synod ls /"))
                .contains("former", "meanwhile");
        assertDoctorPasses(machine);
        assertThat(machine.succeed(srvr)).isNotEqualTo(formerVersion);
        assertThat(machine.succeed("cat /proc/" + property(machine, "MainPID") + "/cmdline /etc/synod/zoo.cfg"))
                .contains("-Xmx200m", "maxClientCnxns=7");

        assertThat(machine.succeed(
                        "dpkg -i /shared/former.deb; systemctl restart synod; synod create /back; synod ls /"))
                .contains("former", "meanwhile", "new");
        assertThat(machine.succeed(srvr)).isEqualTo(formerVersion);

        String listed = machine.succeed(INSTALL + """

                systemctl restart synod
                setpriv --reuid synod --regid synod --clear-groups synod token create test --role operator --data-dir /var/lib/synod >/shared/auth
                until synod upgrade finish --admin localhost:8080 --auth-file /shared/auth; do sleep 1; done
                systemctl restart synod
                synod ls /
                """);
        assertThat(listed).contains("back", "former", "meanwhile", "new");
    }

    @Test
    void configurationAndDataSurviveAnUpgradeAndARemoval() throws Exception {
        Pod machine = machine();
        assertThat(machine.succeed("install -D /dev/null /etc/zookeeper/conf/zoo.cfg; " + INSTALL))
                .contains("Found /etc/zookeeper/conf/zoo.cfg", "Synod is not started")
                .endsWith("synod doctor\n");
        machine.succeed("""
                test -z "$(dpkg --verify synod)$(find /etc/systemd -name synod.service)"
                echo maxClientCnxns=7 >>/etc/synod/zoo.cfg
                echo SYNOD_CACHE= >>/etc/default/synod
                systemctl restart synod
                SYNOD_CACHE= synod create /kept value
                """);

        Files.write(machine.volume("/shared").resolve("next.deb"), DebianPackage.build(release.contents, "99"));
        assertThat(machine.succeed("dpkg -i /shared/next.deb")).contains("Restart one server after the other");
        assertThat(
                        machine.succeed(
                                "systemctl restart synod; SYNOD_CACHE= synod get /kept; systemctl stop synod; journalctl --sync; journalctl -u synod"))
                .contains("value", "maxClientCnxns=7");

        machine.succeed("""
                dpkg --remove synod
                test ! -e /usr/share/synod -a ! -L /usr/bin/synod
                grep maxClientCnxns=7 /etc/synod/zoo.cfg
                """);
        assertThat(machine.succeed("dpkg --purge synod")).contains("The data in /var/lib/synod was kept");
        machine.succeed(
                "test ! -e /etc/synod -a ! -e /etc/default/synod -a ! -e /var/cache/synod -a -d /var/lib/synod/synod/journal");
    }
}
