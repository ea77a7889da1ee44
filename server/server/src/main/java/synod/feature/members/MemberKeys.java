package synod.feature.members;

import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.kernel.Bytes;
import synod.replica.members.MemberPolicy;
import synod.replica.members.MemberSettings;
import synod.replica.members.PrioritySettings;
import synod.server.config.ConfigurationValues;
import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration keys about changes of the members. */
public final class MemberKeys {
    private enum Source {
        FILES,
        COMMANDS
    }

    private static final Key<Source> SOURCE = Key.choice(
                    "synod.membership",
                    Source.FILES,
                    "`commands`: edited `server.N` entries change only the addresses of the members")
            .defaultIs("files; commands with reconfigEnabled=true");
    private static final Key<MemberPolicy> POLICY = Key.choice(
            "synod.members.policy",
            MemberPolicy.STRICT,
            "`zookeeper`: non-members serve as observers, and a quorum can bootstrap an ensemble");
    private static final Key<Integer> PATIENCE = Key.number(
            "synod.reconfig.patienceMillis",
            millis(MemberSettings.DEFAULTS.patienceNanos()),
            1,
            "time for a new voter to catch up during `reconfig`. `synod member` has `--timeout`");
    private static final Key<Integer> STEADY = Key.number(
            "synod.promote.steadyMillis",
            millis(MemberSettings.DEFAULTS.steadyNanos()),
            0,
            "with `synod member` and edited files, a new voter must keep up with the log for this time");
    private static final Key<Integer> DRAIN = Key.number(
            "synod.drain.millis",
            millis(MemberSettings.DEFAULTS.drainNanos()),
            1,
            "period over which a removed server drains its connections. A graceful shutdown takes 5 ms per"
                    + " client, up to this limit");

    private static final Key<Integer> PRIORITY = Key.number(
            "synod.priority",
            PrioritySettings.DEFAULTS.priority(),
            0,
            100,
            "leader priority of this voter, from 0 to 100. The leader hands over to a voter with a higher one");
    private static final Key<Integer> PRIORITY_STEADY = Key.number(
            "synod.priority.steadyMillis",
            millis(PrioritySettings.DEFAULTS.steadyNanos()),
            1,
            "a preferred voter must be in sync for this time before it leads; ten times as long after it was slow or has flapped");

    /** The keys. Their settings still lack the server lines and the release. */
    public static final KeyGroup<MemberSettings> GROUP = new KeyGroup<>(
            List.of(SOURCE, POLICY, PATIENCE, STEADY, DRAIN, PRIORITY, PRIORITY_STEADY), MemberKeys::read);

    private MemberKeys() {}

    private static MemberSettings read(ConfigurationValues values, KeyGroup.Basics basics) {
        Source usual = basics.isReconfigEnabled() ? Source.COMMANDS : Source.FILES;
        return new MemberSettings(
                        values.get(SOURCE, usual) == Source.FILES,
                        Bytes.EMPTY,
                        false,
                        Bytes.EMPTY,
                        TimeUnit.MILLISECONDS.toNanos(values.get(PATIENCE)),
                        TimeUnit.MILLISECONDS.toNanos(values.get(STEADY)),
                        TimeUnit.MILLISECONDS.toNanos(values.get(DRAIN)),
                        values.get(POLICY))
                .withPriority(new PrioritySettings(
                        values.get(PRIORITY), TimeUnit.MILLISECONDS.toNanos(values.get(PRIORITY_STEADY))));
    }

    private static int millis(long nanos) {
        return Math.toIntExact(TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
