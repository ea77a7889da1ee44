package synod.replica.log;

import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;

/**
 * The settings of feature levels.
 *
 * @param levels the levels that this release supports
 * @param autoFinishNanos the leader raises the level without a request after it could have done so for this time;
 *     {@link #NEVER} to wait for a request
 */
public record UpgradeSettings(LevelRange levels, long autoFinishNanos) {
    private static final long HOUR = 3_600_000_000_000L;

    /** The number of hours after which the level rises without a request. */
    public static final int DEFAULT_HOURS = 24;

    /** The value of {@code autoFinishNanos} with which the level rises only on request. */
    public static final long NEVER = Long.MAX_VALUE / 2;

    /** The settings of a server without other configuration. */
    public static final UpgradeSettings DEFAULTS = new UpgradeSettings(FeatureLevel.SUPPORTED, DEFAULT_HOURS * HOUR);

    /** @throws IllegalArgumentException if the time is not positive */
    public UpgradeSettings {
        LogSettings.positive("autoFinishNanos", autoFinishNanos);
    }
}
