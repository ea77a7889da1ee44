package synod.server;

import java.security.Security;

/**
 * Settings of libraries that must be made before their classes are loaded. JMX and agents can load them before the main class runs, so
 * {@code bin/synod} passes the same settings on the command line. This class covers a start without that script.
 */
final class Libraries {
    private static final String FLIGHT_EVENTS = "io.netty.jfr.enabled";
    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";
    private static final String MISSING_NAMES_SECONDS = "networkaddress.cache.negative.ttl";
    private static final String KNOWN_NAMES_SECONDS = "networkaddress.cache.ttl";
    private static final String JAVAS_DEFAULT = "10";

    private Libraries() {}

    /**
     * Sets the properties that the operator has not set. It disables Netty's events for the flight recorder, because
     * they delay the first client after a start by 150 to 200 ms. It caches addresses for five seconds and unknown names
     * not at all, because servers can appear and move at any time. Netty's search for lost buffers is off, because it takes
     * stack traces in the event loop.
     */
    static void settle() {
        if (System.getProperty(FLIGHT_EVENTS) == null) {
            System.setProperty(FLIGHT_EVENTS, "false");
        }
        if (System.getProperty(LEAK_DETECTION) == null) {
            System.setProperty(LEAK_DETECTION, "disabled");
        }
        if (JAVAS_DEFAULT.equals(Security.getProperty(MISSING_NAMES_SECONDS))) {
            Security.setProperty(MISSING_NAMES_SECONDS, "0");
        }
        if (Security.getProperty(KNOWN_NAMES_SECONDS) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(KNOWN_NAMES_SECONDS, "5");
        }
    }
}
