package synod.server;

import java.util.concurrent.TimeUnit;
import synod.kernel.Bytes;
import synod.replica.members.MemberSettings;

/** Reader for the keys about changes of the members. */
final class MemberKeys {
    private enum Source {
        FILES,
        COMMANDS
    }

    private final ConfigurationValues values;

    MemberKeys(ConfigurationValues values) {
        this.values = values;
    }

    /** Returns the settings, still without the server lines and the release. */
    MemberSettings settings() {
        Source usual = values.flag("reconfigEnabled", false) ? Source.COMMANDS : Source.FILES;
        MemberSettings defaults = MemberSettings.DEFAULTS;
        return new MemberSettings(
                values.choice("synod.membership", usual, Source.class) == Source.FILES,
                Bytes.EMPTY,
                false,
                Bytes.EMPTY,
                nanos("synod.reconfig.patienceMillis", defaults.patienceNanos(), 1),
                nanos("synod.promote.steadyMillis", defaults.steadyNanos(), 0),
                nanos("synod.drain.millis", defaults.drainNanos(), 1));
    }

    private long nanos(String key, long defaultNanos, int minMillis) {
        int defaultMillis = Math.toIntExact(TimeUnit.NANOSECONDS.toMillis(defaultNanos));
        return TimeUnit.MILLISECONDS.toNanos(values.number(key, defaultMillis, minMillis, Integer.MAX_VALUE));
    }
}
