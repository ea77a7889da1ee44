package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.testkit.Wire;

/** Scripts stop a server right after a change of the members, and read its files before the next start. */
@Tag("full")
final class MembersAtStopTest extends ServersTestCase {
    @Test
    void serverWritesTheMembersBeforeItStops() throws IOException {
        Server server = ensemble("reconfigEnabled=true\nskipACL=yes\n").get(0);
        Path file = Files.writeString(folder.resolve("zoo.cfg"), "tickTime=2000\n");
        server.writeMembersTo(file, TimeUnit.HOURS.toMillis(1));
        try (Wire wire = session(server)) {
            wire.sendFrame(removalOfServer3());
            assertThat(ByteBuffer.wrap(wire.receiveFrame()).getInt(12)).isZero();
        }

        servers.remove(server);
        server.stopPolitely();

        String pointer = Files.readAllLines(file).get(1);
        assertThat(Path.of(pointer.substring("dynamicConfigFile=".length())))
                .content()
                .contains("server.1=", "server.2=")
                .doesNotContain("server.3=");
    }

    private static byte[] removalOfServer3() {
        ByteBuffer request = ByteBuffer.allocate(29).putInt(1).putInt(16);
        request.putInt(-1).putInt(1).put((byte) '3').putInt(-1).putLong(-1);
        return request.array();
    }
}
