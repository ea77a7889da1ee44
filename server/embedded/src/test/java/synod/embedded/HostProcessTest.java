package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.Security;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The servers leave the process of the application as they found it. */
class HostProcessTest extends ClientsTestCase {
    /** Shorter than the time after which an idle background thread ends by itself. */
    private static final long END_MILLIS = 8_000;

    @Test
    @Tag("full")
    void noThreadOrDirectoryRemainsWhateverTheFaults() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        SynodEnsemble ensemble = SynodEnsemble.start();
        Path directory = directory(ensemble.connectString(ensemble.leader()));
        assertThat(directory).exists();
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> SynodEnsemble.builder().set("tickTime", "soon").start());
        try (SynodServer server = SynodServer.start();
                Socket idle = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            server.restart();
            assertThat(idle.isConnected()).isTrue();
            ensemble.partition(1);
            ensemble.pause(2);
            ensemble.kill(3);
        }
        Thread.currentThread().interrupt();
        ensemble.close();
        assertThat(Thread.interrupted()).isTrue();

        Set<Thread> left = new HashSet<>(Thread.getAllStackTraces().keySet());
        left.removeAll(before);
        // The threads of the JDK itself have other groups.
        left.removeIf(thread -> !Thread.currentThread().getThreadGroup().equals(thread.getThreadGroup()));
        for (Thread thread : left) {
            // A thread that has reported its end may still run its last instructions, and Netty's global one idles for
            // a second.
            thread.join(END_MILLIS);
            assertThat(thread.isAlive()).as(thread.getName()).isFalse();
        }
        assertThat(directory).doesNotExist();
    }

    /** Returns the temporary directory that contains the data of this server. */
    private static Path directory(String server) throws IOException {
        MatchResult found = Pattern.compile("dataDir=(.*synod-\\d+)")
                .matcher(fourLetters(server, "conf"))
                .results()
                .findFirst()
                .orElseThrow();
        return Path.of(found.group(1));
    }

    @Test
    void propertiesOfTheProcessAreNeitherReadNorSet() throws IOException {
        String lookups = Security.getProperty("networkaddress.cache.negative.ttl");
        String key = "zookeeper.snapCount";
        System.setProperty(key, "no number");
        try (SynodServer server = SynodServer.start()) {
            assertThat(fourLetters(server.connectString(), "ruok")).isEqualTo("imok");
        } finally {
            System.clearProperty(key);
        }
        assertThat(System.getProperties().stringPropertyNames())
                .noneMatch(name -> name.matches("(io\\.netty|logback|zookeeper|jute)\\..*"));
        assertThat(Security.getProperty("networkaddress.cache.negative.ttl")).isEqualTo(lookups);
    }
}
