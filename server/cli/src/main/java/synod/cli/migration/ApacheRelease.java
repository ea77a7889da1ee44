package synod.cli.migration;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.feature.migration.VoterFolder;

/** A release of Apache ZooKeeper, and its fitness for one ensemble with Synod. All numbers are 0 for an unknown release. */
record ApacheRelease(int major, int minor, int patch) {
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})");

    /** Reads a version as {@code srvr} shows it. */
    static ApacheRelease of(String version) {
        Matcher numbers = NUMBERS.matcher(version);
        return numbers.lookingAt()
                ? new ApacheRelease(
                        Integer.parseInt(numbers.group(1)),
                        Integer.parseInt(numbers.group(2)),
                        Integer.parseInt(numbers.group(3)))
                : new ApacheRelease(0, 0, 0);
    }

    /** Returns the reason against a move one server at a time, with the next step, or null. It continues a sentence. */
    @Nullable
    String problem() {
        if (major != 3 || minor < 5 || minor > 10) {
            return "and " + VoterFolder.NO_COMMON_ENSEMBLE;
        }
        // Their transactions and TTLs were not final.
        return minor == 5 && patch < 5 ? "which is an alpha or beta release. Upgrade to 3.5.10 first" : null;
    }

    /** Returns a known fault that restarts of servers can cause, or null. It continues a sentence. */
    @Nullable
    String warning() {
        if (minor == 9 && patch == 3) {
            return "whose leaders can lose data (ZOOKEEPER-4925). Upgrade to 3.9.5 first";
        }
        boolean acknowledgesEarly = switch (minor) {
            case 8 -> patch < 5;
            case 9 -> patch < 2;
            default -> minor < 8;
        };
        return acknowledgesEarly
                ? "whose followers can lose data if they crash just after an election (ZOOKEEPER-3911, ZOOKEEPER-4785)."
                        + " Restart no other server during the migration"
                : null;
    }
}
