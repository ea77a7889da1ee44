package synod.sim.world.all;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;

/** The workloads among which a seed chooses. After the faults they finish in this order, so the operators come first. */
public enum WorkloadKind {
    /** A migration from ZAB, with switches in both directions. */
    SWITCH(5),
    /** Crashes, lost connections and strangers while the servers use ZAB. */
    ZAB_FAULTS(2),
    /** Crashes in the first election of ZAB. */
    FIRST_ELECTION(2),
    /** Linearizable reads and writes of shared znodes. */
    KEYS(2),
    /** A persistent watch on the whole tree. */
    WATCHES(2),
    /** Changes of the voters and observers. */
    MEMBERS(3),
    /** Clients that change the members with reconfig, and watch them. */
    RECONFIG(4),
    /** The policy of ZooKeeper: a founding by a quorum, and guests. */
    MEMBER_POLICY(4),
    /** A rolling upgrade from the last release, sometimes with data of an older feature level. */
    UPGRADE(3),
    /** Little memory, and greedy clients. */
    OVERLOAD(3),
    /** Values that are longer than all buffers. */
    LARGE_VALUES(3),
    /** A second site, sometimes with a switch to it and back. */
    MIRROR(4),
    /** Decisions of transaction managers in the outcome registry. */
    XA(3),
    /** Holders of locks, fenced resources and cached files. */
    LOCKS(3),
    /** Writes of ClickHouse Keeper that create and delete a whole subtree. */
    SUBTREES(4),
    /** Watches that fire once, also across connections. */
    ONE_SHOT_WATCHES(2),
    /** Logins, and a znode whose ACL changes. */
    ACCESS(3),
    /** Writes with several parts, of which some fail. */
    MULTI(3),
    /** All ways to read the children of a znode, and the removal of watches. */
    LISTINGS(4),
    /** A znode whose children fill several pages. */
    LARGE_DIRECTORY(6),
    /** Restores of a damaged subtree. */
    RESTORE(6),
    /** Directories, access lists and the list of locks in the lock service. */
    LOCK_LISTINGS(6),
    /** A rate limit for a subtree, and a default for all clients. */
    RATE_LIMITS(4),
    /** Admin tokens that are issued and revoked at any server. */
    TOKENS(4),
    /** Backups, of which one seeds a new ensemble. */
    BACKUP(4),
    /** Recoveries from a minority of the disks, of which one seeds a new ensemble. */
    RECOVERY(4),
    /** The changes of znodes, from a replay of the journal. */
    HISTORY(4),
    /** The sizes of a real server instead of tiny ones. */
    DEFAULT_LIMITS(5),
    /** Segments of the journal with many pages. */
    JOURNAL_SIZES(2),
    /** Limits that differ between the servers, and between their starts. */
    UNEQUAL_SETTINGS(3),
    /** Little memory for requests, a throttle, and a journal that waits for snapshots. */
    SMALL_HOSTS(4),
    /** Writes that are answered before the disks have them. */
    EARLY_VOTES(4),
    /** Links that flap or are thin, repeated pauses, suspended machines and failing disks. */
    EPISODES(3),
    /** Idle holders of ephemeral znodes and their rivals, with the timers of ZooKeeper's library. */
    GUARANTEES(4),
    /** Servers without a leader serve the clients that accept a read-only server. */
    READ_ONLY(4),
    /** Faults of a minority that never heal. It comes last, because it needs the first members. */
    LASTING_FAULTS(3);

    /** One of this many seeds has the workload. */
    private final int oneIn;

    WorkloadKind(int oneIn) {
        this.oneIn = oneIn;
    }

    /** Returns the name in reports. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns the workloads of a seed. Each choice has its own random number, so a new workload changes no other one. */
    public static Set<WorkloadKind> of(long seed) {
        long mixed = new SplittableRandom(seed).nextLong();
        Set<WorkloadKind> kinds = EnumSet.noneOf(WorkloadKind.class);
        for (WorkloadKind kind : values()) {
            if (new SplittableRandom(mixed + kind.name().hashCode()).nextInt(kind.oneIn) == 0) {
                kinds.add(kind);
            }
        }
        if (!kinds.contains(SWITCH)) {
            kinds.removeAll(Set.of(ZAB_FAULTS, FIRST_ELECTION));
        }

        return kinds;
    }
}
