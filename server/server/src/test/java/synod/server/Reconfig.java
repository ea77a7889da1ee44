package synod.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import synod.testkit.Await;
import synod.testkit.Wire;

/** Sends ZooKeeper's {@code reconfig}, and repeats it until it succeeds, as scripts do. */
final class Reconfig {
    private static final int OPERATION = 16;

    private Reconfig() {}

    static void add(Server server, String line) {
        Await.until(() -> succeeds(server, line.strip(), ""));
    }

    static void remove(Server server, int number) {
        Await.until(() -> succeeds(server, "", Integer.toString(number)));
    }

    private static boolean succeeds(Server server, String joining, String leaving) {
        ByteBuffer request = ByteBuffer.allocate(28 + joining.length() + leaving.length());
        request.putInt(1).putInt(OPERATION);
        for (String text : new String[] {joining, leaving, ""}) {
            request.putInt(text.isEmpty() ? -1 : text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
        }
        try (Wire wire = ServersTestCase.session(server)) {
            wire.sendFrame(request.putLong(-1).array());
            return ByteBuffer.wrap(wire.receiveFrame()).getInt(12) == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
