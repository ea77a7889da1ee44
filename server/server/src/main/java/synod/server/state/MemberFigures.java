package synod.server.state;

import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.members.MemberChanges;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsText;

/**
 * State of the membership at one moment, for metrics and health checks.
 *
 * @param version the slot in which the list of members has last changed
 * @param changeNanos the age of the open change; 0 for none
 * @param hasNewFile true if this server's configuration has edited server lines that are not in force
 * @param isRemoved true if this server is no member
 */
public record MemberFigures(long version, long changeNanos, boolean hasNewFile, boolean isRemoved) {
    /** The figures of a server that loads its data, or cannot change its members. */
    static final MemberFigures NONE = new MemberFigures(0, 0, false, false);

    /** Reads the figures. For the event loop only. */
    static MemberFigures of(@Nullable MemberChanges members, NodeId self) {
        if (members == null) {
            return NONE;
        }
        MemberChanges.OpenChange open = members.openChange(System.nanoTime());
        return new MemberFigures(
                members.version(), open == null ? 0 : open.ageNanos(), members.hasNewFile(self), members.isRemoved());
    }

    /** Writes the metrics. */
    public void write(MetricsText text) {
        text.begin(MetricNames.of("synod_configuration_version"));
        text.sample("", version);
        text.begin(MetricNames.of("synod_membership_change_age_seconds"));
        text.sample("", changeNanos / 1e9);
        text.begin(MetricNames.of("synod_member_list_differs"));
        text.sample("", hasNewFile ? 1 : 0);
    }
}
