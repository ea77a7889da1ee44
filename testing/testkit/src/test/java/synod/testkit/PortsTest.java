package synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PortsTest {
    /** A second copy of the class stands for another process that begins its search at the same port. */
    @Test
    void twoUsersNeverGetTheSamePort() throws Exception {
        URL classes = Ports.class.getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes}, null)) {
            Method other = loader.loadClass(Ports.class.getName()).getMethod("free");
            int base = Ports.rows(0, 200);
            List<Object> ports = new ArrayList<>(List.of(base, base + 9, base + 200, base + 209));
            for (int i = 0; i < 250; i++) {
                ports.add(Ports.free());
                ports.add(other.invoke(null));
            }
            assertThat(ports).doesNotHaveDuplicates();
        }
    }

    @Test
    void portOfAnotherProgramIsLeftOut() throws IOException {
        int port = Ports.free();
        // A new block has free ports at its beginning.
        while (port % 100 != 0) {
            port = Ports.free();
        }
        try (ServerSocket taken = Ports.listen(port + 1)) {
            assertThat(Ports.free()).isEqualTo(taken.getLocalPort() + 1);
        }
    }
}
