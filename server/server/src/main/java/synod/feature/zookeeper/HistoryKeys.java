package synod.feature.zookeeper;

import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration keys of the history of znodes. */
final class HistoryKeys {
    private static final Key<Integer> HOURS = Key.number(
            "synod.history.keepHours", 24, 0, "time for which old journal files and snapshots stay; 0: none stay");
    private static final Key<Integer> MIB = Key.number(
            "synod.history.keepMiB",
            1024,
            0,
            "limit for these files. They also take at most a quarter of the spare disk space");

    /** The limits of the history. */
    record Settings(long keepMillis, long maxBytes) {}

    static final KeyGroup<Settings> GROUP = new KeyGroup<>(
            List.of(HOURS, MIB),
            (values, basics) -> new Settings(TimeUnit.HOURS.toMillis(values.get(HOURS)), (long) values.get(MIB) << 20));

    private HistoryKeys() {}
}
