package synod.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.server.process.ExitCode;

/** The Debian package on a system that mmdebstrap has made. No systemd runs there. Items 94 to 96. */
final class DebianPackageIT extends PodTestCase {
    private static final String INSTALL = "dpkg -i synod_*_all.deb";
    private static final String UNIT = "/usr/lib/systemd/system/synod.service";

    private final List<String> reports = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(4_096);

    private boolean hasReceived(Socket socket, String line) throws IOException {
        for (int length; (length = socket.recv(buffer.clear(), 0, buffer.capacity())) > 0; ) {
            reports.addAll(StandardCharsets.UTF_8
                    .decode(buffer.limit(length))
                    .toString()
                    .lines()
                    .toList());
        }
        return reports.contains(line);
    }

    @Test
    void unitReportsToItsSocketWithoutAQuorumAndOpensTheDnsPort() throws Exception {
        Pod machine = machine();
        machine.succeed(INSTALL + """

                printf 'server.%s\\n' 1=machine:2888:3888 2=localhost:1:1 3=localhost:2:2 >>/etc/synod/zoo.cfg
                echo synod.stop.patienceMillis=0 >>/etc/synod/zoo.cfg
                printf 'synod.locks.%s\\n' port=2281 cell=locks.test dnsPort=53 >>/etc/synod/zoo.cfg
                echo 1 >/var/lib/synod/myid
                """);
        Epoll.ensureAvailability();
        Socket socket = Socket.newSocketDomainDgram();
        try {
            Path path = machine.volume("/shared").resolve("socket");
            socket.bind(new DomainSocketAddress(path.toString()));
            BuiltRelease.run("chmod", "777", path.toString());
            Process unit = machine.spawn(
                    "NOTIFY_SOCKET=/shared/socket WATCHDOG_USEC=1000000 exec run-unit.sh", folder.resolve("unit.log"));
            await("a sign of life", () -> hasReceived(socket, "WATCHDOG=1") && hasReceived(socket, "READY=1"));
            assertThat(machine.succeed("stat -c %U /var/lib/synod/synod; nc -z localhost 2181 && nc -z localhost 53"))
                    .startsWith("synod\n");
            unit.children().forEach(ProcessHandle::destroy);
            assertThat(unit.waitFor())
                    .as(Files.readString(folder.resolve("unit.log")))
                    .isZero();
            assertThat(hasReceived(socket, "STOPPING=1")).isTrue();
            assertThat(reports)
                    .containsOnlyOnce("READY=1")
                    .containsSubsequence(
                            "STATUS=loading the data", "READY=1", "STATUS=no leader: waiting for the other servers");
        } finally {
            socket.close();
        }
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

        Pod.Result withoutMemory =
                machine.exec("echo SYNOD_CACHE= >>/etc/default/synod; SYNOD_OPTS=-XX:MaxMetaspaceSize=2m run-unit.sh");
        assertThat(withoutMemory.output()).contains("OutOfMemoryError");
        assertThat(withoutMemory.code()).isEqualTo(ExitCode.UNEXPECTED.code());
        assertThat(machine.exec("install -d /var/lib/synod/synod/lock; run-unit.sh")
                        .code())
                .isEqualTo(6);
        assertThat(machine.exec("echo tickTime=slow >>/etc/synod/zoo.cfg; run-unit.sh")
                        .code())
                .isEqualTo(2);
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
                                "systemctl restart synod; SYNOD_CACHE= synod get /kept; systemctl stop synod; cat /tmp/unit.log"))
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
