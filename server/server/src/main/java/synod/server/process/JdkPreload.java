package synod.server.process;

import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.time.ZoneId;

/**
 * Initializes slow parts of the JDK in the background, in the order in which a start needs them. Netty stays out, because its classes can
 * deadlock if two threads initialize them.
 */
public final class JdkPreload {
    private JdkPreload() {}

    /** Returns at once. Call it after the security properties are set. */
    public static void begin() {
        Thread thread = new Thread(JdkPreload::initialize, "synod-preload");
        thread.setDaemon(true);
        thread.start();
    }

    @SuppressWarnings("ReturnValueIgnored") // The JDK keeps the results.
    private static void initialize() {
        ZoneId.systemDefault();
        new SecureRandom().nextLong();
        ManagementFactory.getOperatingSystemMXBean();
        ManagementFactory.getMemoryPoolMXBeans();
    }
}
