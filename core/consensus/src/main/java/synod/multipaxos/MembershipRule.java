package synod.multipaxos;

import synod.kernel.InvariantViolationException;
import synod.kernel.Rule;

/**
 * Rules for changes of the membership, after Lamport, Malkhi and Zhou, <i>Reconfiguring a State Machine</i> (2010). Production
 * code asserts them as far as one replica can check them. The simulator's {@code MembershipChecker} compares all replicas, and
 * {@code MembershipChangeTest} has a test for each rule.
 */
public enum MembershipRule implements Rule {
    /** Otherwise two quorums without a common voter could decide about one slot. */
    ONE_MEMBERSHIP_PER_SLOT(
            "MC1", "The membership chosen in a slot decides about all later slots, up to the next chosen membership."),
    /** The voters of the new membership are not known to everybody before it is chosen. */
    NOTHING_ABOVE_PROPOSAL("MC2", "A leader proposes nothing above a membership until that membership is chosen."),
    /** An operator sees one change at a time. */
    ONE_CHANGE_AT_A_TIME("MC3", "A leader proposes a membership only when the earlier change is complete."),
    /** The earlier promises are those of other voters. */
    NEW_PROMISES("MC4", "A leader proposes above a membership only with the promises of that membership's voters."),
    /** Its votes and promises come from the earlier voters. */
    ROLES_END("MC5", "A candidate or leader that learns a newer membership ends this role."),

    /** A lease of the earlier voters says nothing about the new ones. */
    LEASE_ENDS("MC6", "A leader gives up its lease when it learns that another membership was chosen."),
    /** Before that, only the earlier voters may have the chosen values. */
    COMPLETE_WHEN_STORED(
            "MC7",
            "A change is complete when a quorum of the new voters has the membership and all slots up to it on disk."),
    /** An ensemble of stopped servers could choose nothing. */
    CAUGHT_UP_FIRST(
            "MC8",
            "A new voter has caught up before it is proposed, unless the request needs only a quorum of the new voters."),
    /** A replaced disk does not know the promises of its voter. */
    DISKS_ARE_NAMED(
            "MC9", "A disk votes only if a membership names it or it has recovered, and only until it is replaced."),

    /** Otherwise a quorum could be running and elect no leader. This is about progress, so it has no assertion. */
    UNKNOWN_VOTERS_ARE_HEARD(
            "MC10", "A node answers a leader that it does not know as a voter, and learns the membership."),

    /** A node would otherwise count the votes of earlier voters after it has loaded a snapshot. */
    IN_EVERY_SNAPSHOT("MC11", "Each snapshot contains the membership that applies after it."),
    /** A late proposal must not undo a later change. */
    REPLACES_CURRENT("MC12", "A membership has no effect if another one was chosen since it was proposed."),
    /** The new voters need not wait for a timeout or for the end of a lease. */
    LEAVING_LEADER_HANDS_OVER("MC13", "A leader that is no voter any more hands over to the most advanced new voter."),

    /** Values of earlier ballots belong to the earlier voters. */
    HIGHER_BALLOT("MC14", "After a membership, no node uses or accepts a ballot below the one that chose it.");

    private final String id;
    private final String sentence;

    MembershipRule(String id, String sentence) {
        this.id = id;
        this.sentence = sentence;
    }

    /** Returns the short name that checkers and the documentation use. */
    @Override
    public String id() {
        return id;
    }

    /** Returns the rule as one sentence. */
    @Override
    public String sentence() {
        return sentence;
    }

    /**
     * Asserts this rule.
     *
     * @param slot the slot that the condition is about, for the message
     * @throws InvariantViolationException if the condition is false
     */
    void require(boolean condition, long slot) {
        if (!condition) {
            throw broken("at slot " + slot);
        }
    }
}
