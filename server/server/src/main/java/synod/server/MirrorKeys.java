package synod.server;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import synod.feature.mirror.MirrorHostSettings;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.service.mirror.tasks.MirrorSettings;

/** Reader for the configuration keys of log shipping. */
final class MirrorKeys {
    private static final int MIN_MEBIBYTES = 8;

    private MirrorKeys() {}

    static MirrorHostSettings read(ConfigurationValues values, Path dataDirectory, MemoryBudget memory) {
        MirrorSettings defaults = MirrorSettings.DEFAULTS;
        long max = bytes(
                values,
                "synod.changes.maxMiB",
                Math.max(MIN_MEBIBYTES << 20, Volume.share(dataDirectory, 8, defaults.maxBytes())),
                MIN_MEBIBYTES);
        long kept = bytes(values, "synod.changes.keepMiB", Math.min(max, defaults.keptBytes()), 0);
        long reserve =
                bytes(values, "synod.changes.reserveMiB", Volume.share(dataDirectory, 4, defaults.reserveBytes()), 0);
        int hours = values.number(
                "synod.changes.keepHours",
                (int) TimeUnit.MILLISECONDS.toHours(defaults.keptMillis()),
                0,
                Integer.MAX_VALUE);
        int seconds = values.number(
                "synod.mirror.compareSeconds",
                (int) TimeUnit.NANOSECONDS.toSeconds(defaults.compareNanos()),
                1,
                Integer.MAX_VALUE);
        if (kept > max) {
            values.problem("synod.changes.keepMiB must not be above synod.changes.maxMiB, which is " + (max >> 20));
        }
        String folder = values.text("synod.mirror.logins", "");
        Path logins = dataDirectory.resolve("mirror-logins");
        try {
            logins = folder.isEmpty() ? logins : Path.of(folder).toAbsolutePath();
        } catch (InvalidPathException e) {
            values.problem("synod.mirror.logins=" + folder + " is not a valid path: " + e.getReason());
        }
        int segment = (int) Math.min(defaults.segmentBytes(), max / MIN_MEBIBYTES);
        return new MirrorHostSettings(
                new MirrorSettings(
                        defaults.batchBytes(),
                        segment,
                        defaults.chunkZnodes(),
                        Math.min(kept, max),
                        TimeUnit.HOURS.toMillis(hours),
                        max,
                        reserve,
                        TimeUnit.SECONDS.toNanos(seconds),
                        memory.bytes(MemoryShare.CACHES) / 8 * 5),
                logins);
    }

    private static long bytes(ConfigurationValues values, String key, long fallback, int minMebibytes) {
        return (long) values.number(key, (int) (fallback >> 20), minMebibytes, Integer.MAX_VALUE) << 20;
    }
}
