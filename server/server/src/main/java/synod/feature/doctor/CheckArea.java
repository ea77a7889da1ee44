package synod.feature.doctor;

import java.util.Locale;

/** Group of checks. */
public enum CheckArea {
    AVAILABILITY,
    CONFIGURATION,
    FOLDERS,
    DISK,
    NAMES,
    PORTS,
    CLOCK,
    JAVA,
    LIMITS,
    ACCESS,
    TLS,
    TOOLS,
    ALERTS,
    KUBERNETES;

    /** Returns the name in texts and in JSON. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}
