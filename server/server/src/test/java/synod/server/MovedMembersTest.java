package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.server.config.Ensemble;
import synod.server.data.DataFolder;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** All servers get new addresses while they are stopped, and a script changes the members as soon as they serve. */
@Tag("full")
final class MovedMembersTest extends ServersTestCase {
    private static String line(int number) {
        return "server." + number + "=127.0.0.1:" + Ports.free() + ":" + number + ":participant\n";
    }

    private Path file(int number) {
        return folder.resolve(number + "/zoo.cfg");
    }

    /** Leaves out the system properties, which belong to the tests. */
    private String linesOf(int number) {
        try {
            Ensemble ensemble = Features.ALL
                    .parser()
                    .parse(
                            Files.readString(file(number)),
                            file(number).toString(),
                            new TreeMap<>(),
                            DataFolder::readMyId)
                    .ensemble();
            return ensemble == null ? "" : ensemble.list().text();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void configure(String lines) throws IOException {
        for (int number = 1; number <= 3; number++) {
            Path home = folder.resolve(Integer.toString(number));
            ZooCfg.member(home, number)
                    .withoutHttp()
                    .with("reconfigEnabled=true", "skipACL=yes", lines)
                    .writeTo(home);
        }
    }

    private void startAll() throws IOException {
        for (int number : List.of(1, 2, 3)) {
            Server server = start(parse(Files.readString(file(number))), Features.ALL, HostEnvironment.real());
            server.readServerLinesFrom(() -> linesOf(number));
            server.writeMembersTo(file(number), 10);
        }
        awaitServing();
    }

    private void stopAll() {
        List.copyOf(servers).forEach(this::close);
    }

    @Test
    void filesKeepTheNewAddresses() throws IOException {
        configure(line(1) + line(2) + line(3));
        startAll();
        stopAll();
        String moved = line(1) + line(2) + line(3);
        configure(moved);
        startAll();

        String observer = line(4).replace("participant", "observer;127.0.0.1:" + Ports.free());
        Reconfig.add(servers.get(0), observer);

        for (int number : List.of(1, 2, 3)) {
            assertThat(Await.text(() -> linesOf(number), observer)).isEqualTo(moved + observer);
        }
        stopAll();
        startAll();
    }

    @Test
    void serverStartsAtTheClientPortThatReconfigGaveIt() throws IOException {
        String second = line(2);
        configure(line(1) + second + line(3));
        startAll();
        int port = Ports.free();
        String changed = second.strip() + ";127.0.0.1:" + port + "\n";

        Reconfig.add(servers.get(0), changed);

        assertThat(Await.text(() -> linesOf(2), changed)).contains(changed);
        stopAll();
        startAll();
        assertThat(servers.get(1).clientPort()).isEqualTo(port);
    }
}
