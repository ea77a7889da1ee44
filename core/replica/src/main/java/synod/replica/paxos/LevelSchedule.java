package synod.replica.paxos;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.kernel.FeatureLevel;
import synod.kernel.LevelRange;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.log.UpgradeSettings;
import synod.replica.members.MemberPolicy;

/**
 * Decides when the leader raises the feature level.
 *
 * <p>The first leader of a new ensemble chooses a level before it proposes anything else. A leader that finds older data raises them to
 * {@link FeatureLevel#LOWEST_SERVED} first, whichever members are absent. Later the leader raises the level
 * when it has links to all members, all of them support a higher level, and either an operator has asked for it or this has
 * been possible for {@link UpgradeSettings#autoFinishNanos}. Until then every server can go back to the earlier release.
 */
public final class LevelSchedule {
    private static final long NEVER = Long.MAX_VALUE;

    private final NodeId self;
    private final UpgradeSettings settings;
    private final MemberPolicy policy;

    /** The levels that the linked peers support. */
    private final TreeMap<NodeId, LevelRange> linked = new TreeMap<>();

    /** The highest level of each peer at its last link. */
    private final TreeMap<NodeId, Integer> met = new TreeMap<>();

    private boolean isRequested;
    private boolean isProposed;
    private int possibleLevel;
    private long possibleSince = NEVER;

    public LevelSchedule(NodeId self, UpgradeSettings settings, MemberPolicy policy) {
        this.policy = policy;
        this.self = self;
        this.settings = settings;
    }

    /** There is a link to a peer that supports these levels. */
    public void onLinkUp(NodeId peer, LevelRange levels) {
        linked.put(peer, levels);
        met.put(peer, levels.highest());
    }

    public void onLinkDown(NodeId peer) {
        linked.remove(peer);
    }

    /** Returns the levels that the linked peers support. */
    public SortedMap<NodeId, LevelRange> linked() {
        return Collections.unmodifiableSortedMap(linked);
    }

    /** Returns the levels that this server supports. */
    public LevelRange supported() {
        return settings.levels();
    }

    /** Returns true if requests may enter the log at this level. */
    public boolean isServed(int level) {
        return level >= settings.levels().lowestServed();
    }

    /** An operator has finished the upgrade: the level rises as soon as all members support a higher one. */
    public void request() {
        isRequested = true;
    }

    /** This server begins or stops to lead. A request was for the earlier leader. */
    public void onLeading() {
        isRequested = false;
        isProposed = false;
        possibleLevel = FeatureLevel.NONE;
        possibleSince = NEVER;
    }

    /** The level was proposed. */
    public void onProposed() {
        isProposed = true;
    }

    /** The proposed level was applied, or it will not be chosen. */
    public void onDecided() {
        isProposed = false;
    }

    /**
     * Returns the level that the leader must propose now; {@link FeatureLevel#NONE} if there is none.
     *
     * @param current the level in force
     */
    public int due(long now, int current, Membership membership) {
        if (isProposed || current >= settings.levels().highest()) {
            return FeatureLevel.NONE;
        }
        if (current == FeatureLevel.NONE) {
            return firstLevel(membership);
        }
        if (!isServed(current)) {
            return settings.levels().lowestServed();
        }
        int common = commonLevel(membership);
        if (common != FeatureLevel.NONE && common != possibleLevel) {
            possibleLevel = common;
            possibleSince = now;
        }
        boolean isTime = isRequested || now - possibleSince >= settings.autoFinishNanos();
        return common > current && isTime ? common : FeatureLevel.NONE;
    }

    /**
     * Returns when {@link #due} can return another result although nothing has happened. After that time the level only
     * waits for events, such as the return of a member or room in the log.
     *
     * @param checkedAt the time at which the leader last looked for something to propose
     */
    public long deadline(int current, long checkedAt) {
        boolean isWaiting = possibleLevel > current && !isRequested && !isProposed;
        boolean isAhead = isWaiting && checkedAt - possibleSince < settings.autoFinishNanos();
        return isAhead ? possibleSince + settings.autoFinishNanos() : NEVER;
    }

    /**
     * A new ensemble has no earlier release to go back to. Under the strict policy, it has met its voters when they founded it. All other
     * members can come any time.
     */
    private int firstLevel(Membership membership) {
        int level = settings.levels().highest();
        for (NodeId member : membership.all()) {
            boolean isOtherVoter =
                    policy == MemberPolicy.STRICT && !member.equals(self) && membership.indexOf(member) >= 0;
            level = Math.min(
                    level,
                    met.getOrDefault(member, isOtherVoter ? settings.levels().lowest() : level));
        }
        return Math.max(level, settings.levels().lowestServed());
    }

    /** Returns the highest level that all members support; {@link FeatureLevel#NONE} while a member is not linked. */
    private int commonLevel(Membership membership) {
        int common = settings.levels().highest();
        for (Member voter : membership.voters()) {
            common = Math.min(common, highestOf(voter.id()));
        }
        for (NodeId observer : membership.observers()) {
            common = Math.min(common, highestOf(observer));
        }
        return common;
    }

    private int highestOf(NodeId member) {
        LevelRange levels = member.equals(self) ? settings.levels() : linked.get(member);
        return levels == null ? FeatureLevel.NONE : levels.highest();
    }
}
