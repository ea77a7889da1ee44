package synod.replica.members;

import synod.kernel.Bytes;
import synod.replica.log.LogSettings;

/**
 * The settings of member changes.
 *
 * @param followsFiles true if the leader changes the members when the configuration files of all voters list others
 * @param listed the lines of the servers in this server's configuration file; empty if it has none
 * @param isNew true if the file has changed since the members last changed
 * @param release the version of this server's software, for the other servers
 * @param patienceNanos a client's change is given up if a new voter has not caught up after this time
 * @param steadyNanos a new voter of an operator's change must keep up with the log for this time; may be 0
 * @param drainNanos a removed server spreads the disconnection of its clients over this time
 * @param policy decides whether servers can serve before they are members
 * @param mayBootstrap false if this server, while it is empty, only joins a cluster that exists
 */
public record MemberSettings(
        boolean followsFiles,
        Bytes listed,
        boolean isNew,
        Bytes release,
        long patienceNanos,
        long steadyNanos,
        long drainNanos,
        MemberPolicy policy,
        boolean mayBootstrap,
        PrioritySettings priority) {
    private static final long SECOND = 1_000_000_000L;

    /** The settings of a server without other configuration. */
    public static final MemberSettings DEFAULTS = new MemberSettings(
            true, Bytes.EMPTY, false, Bytes.EMPTY, 10 * SECOND, SECOND, 10 * SECOND, MemberPolicy.STRICT);

    /** Limits so small that tests reach them. */
    public static final MemberSettings TINY = new MemberSettings(
            true, Bytes.EMPTY, false, Bytes.EMPTY, 2 * SECOND, SECOND / 4, 10 * SECOND, MemberPolicy.STRICT);

    /** @throws IllegalArgumentException if the patience or the time to drain is not positive */
    public MemberSettings {
        LogSettings.positive("patienceNanos", patienceNanos);
        LogSettings.positive("drainNanos", drainNanos);
    }

    /** Creates the settings of a server that may bootstrap. */
    public MemberSettings(
            boolean followsFiles,
            Bytes listed,
            boolean isNew,
            Bytes release,
            long patienceNanos,
            long steadyNanos,
            long drainNanos,
            MemberPolicy policy) {
        this(
                followsFiles,
                listed,
                isNew,
                release,
                patienceNanos,
                steadyNanos,
                drainNanos,
                policy,
                true,
                PrioritySettings.FIXED);
    }

    /** Returns the same settings with or without the permission to bootstrap. */
    public MemberSettings withBootstrap(boolean isAllowed) {
        return new MemberSettings(
                followsFiles,
                listed,
                isNew,
                release,
                patienceNanos,
                steadyNanos,
                drainNanos,
                policy,
                isAllowed,
                priority);
    }

    /** Returns the same settings with another list in the configuration file. */
    public MemberSettings withListed(Bytes text, boolean isNewText) {
        return new MemberSettings(
                followsFiles,
                text,
                isNewText,
                release,
                patienceNanos,
                steadyNanos,
                drainNanos,
                policy,
                mayBootstrap,
                priority);
    }

    /** Returns the same settings for software of this version. */
    public MemberSettings withRelease(Bytes version) {
        return new MemberSettings(
                followsFiles,
                listed,
                isNew,
                version,
                patienceNanos,
                steadyNanos,
                drainNanos,
                policy,
                mayBootstrap,
                priority);
    }

    /** Returns the same settings with another policy. */
    public MemberSettings withPolicy(MemberPolicy other) {
        return new MemberSettings(
                followsFiles,
                listed,
                isNew,
                release,
                patienceNanos,
                steadyNanos,
                drainNanos,
                other,
                mayBootstrap,
                priority);
    }

    /** Returns the same settings with another leader priority. */
    public MemberSettings withPriority(PrioritySettings other) {
        return new MemberSettings(
                followsFiles,
                listed,
                isNew,
                release,
                patienceNanos,
                steadyNanos,
                drainNanos,
                policy,
                mayBootstrap,
                other);
    }

    /** Returns true for {@link MemberPolicy#ZOOKEEPER}. */
    public boolean isLenient() {
        return policy == MemberPolicy.ZOOKEEPER;
    }
}
