package synod.multipaxos;

import synod.kernel.Rule;

/**
 * Rules of the log. Production code asserts each rule as far as one replica can check it, and {@code
 * MultiPaxosRulesTest} has a test for each. The rules of {@link synod.paxos.PaxosRule} also apply to every slot.
 */
public enum LogRule implements Rule {
    /** P1a for the log. One promise covers all slots. */
    PROMISE_KEPT(
            "ML1",
            "An acceptor accepts a value under a ballot if and only if it has promised no higher ballot.",
            "Paxos Made Simple 2.2, P1a"),
    /** A crash does not revoke an answer. */
    DURABLE_FIRST(
            "ML2",
            "A voter sends a promise or an acceptance only after it is durable on the voter's disk.",
            "Paxos Made Simple 2.5; Paxos Made Live 4.2"),
    /** Each ballot has one owner. */
    BALLOT_UNIQUE(
            "ML3",
            "Under one ballot, only the node that owns it proposes, and it proposes at most one value per slot.",
            "Paxos Made Simple 2.2"),
    /** A restart does not lead to a second use of a ballot. */
    BALLOT_NOT_REUSED(
            "ML4",
            "A proposer uses a ballot above all that it has promised, and promises it durably before it sends it.",
            "Paxos Made Simple 2.5"),
    /** P2c for every slot. */
    HIGHEST_WINS(
            "ML5",
            "In each slot that a prepare quorum reports, a new leader proposes the reported value with the highest ballot.",
            "Paxos Made Simple 2.2, P2c"),
    /** Without this rule, later slots could not be delivered. */
    GAPS_FILLED(
            "ML6",
            "A new leader proposes a no-op in each slot without a report that is below the highest reported slot.",
            "Paxos Made Simple 3"),
    /** S3 for the leader, and for a follower that has the vote of the leader. */
    QUORUM_CHOOSES(
            "ML7",
            "A replica counts a slot as chosen when an accept quorum has accepted it under the leader's ballot, or all voters have voted early.",
            "Paxos Made Simple 2.3"),
    /** Safety rests on this common voter. */
    QUORUMS_MEET("ML8", "Every prepare quorum and every accept quorum have a common voter.", "Flexible Paxos 3"),
    /** All state machines apply the same sequence. */
    IN_ORDER(
            "ML9",
            "A replica delivers the values in the order of their slots, without gaps, and each value once.",
            "Paxos Made Simple 3; The Part-Time Parliament 3.1"),
    /** S2 for every slot. */
    CHOSEN_STAYS("ML10", "The chosen value of a slot never changes.", "Paxos Made Simple 2.1, S2"),
    /** A value that was accepted under a lower ballot may differ from the chosen one. */
    LEARNT_UNDER_BALLOT(
            "ML11",
            "A replica learns from a leader's watermark only values that it accepted under that ballot or a higher one.",
            "Paxos Made Simple 2.3, S3"),
    /** Earlier commands could otherwise be missing in the state. */
    ESTABLISHED_FIRST(
            "ML12",
            "A leader takes commands and reads only after all inherited slots and its own first value are chosen.",
            "Paxos Made Live 5.2"),
    /** Limits memory, and the number of slots that a new leader inherits. */
    WINDOW_BOUNDED(
            "ML13",
            "A leader has at most one window of proposals that are not chosen yet.",
            "Paxos Made Simple 3, alpha"),
    /** Leader leases rest on this rule. */
    LEASE_KEPT(
            "ML14",
            "After a voter answers a heartbeat, or restarts, it promises no other leader's ballot until a lease has ended.",
            "Paxos Made Live 5.2"),
    /** The leader's lease ends before those of its voters. */
    LEASE_FROM_SENDING(
            "ML15",
            "A lease starts when the leader sends the heartbeat, and is shorter by the possible clock drift.",
            "Paxos Made Live 5.2"),
    /** An older answer does not show that the leader still led when the read arrived. */
    READ_ROUND_AFTER(
            "ML16",
            "Without a lease, a read waits until a quorum has confirmed the leader after the read arrived, by a heartbeat or with the question.",
            "Ongaro, Consensus: Bridging Theory and Practice, 6.4"),
    /** The next leader need not wait for the lease. */
    RELEASE_BEFORE_HANDOVER(
            "ML17",
            "A leader gives up its lease before it asks another voter to take over.",
            "Ongaro, Consensus: Bridging Theory and Practice, 3.10 and 6.4.1"),
    /** Observers only learn. */
    VOTERS_VOTE("ML18", "Only voters promise, accept and lead.", "ZooKeeper Observers (ZOOKEEPER-368)"),
    /** Without its promises, a voter could contradict them. */
    RECOVERED_FIRST(
            "ML19",
            "A replica does not vote before the ensemble is formed, or for another proposer while it recovers lost promises.",
            "Protocol-Aware Recovery 3; Recovering Shared Objects 4"),
    /** A recovered voter may have lost what it accepted in an earlier generation. */
    OLD_GENERATIONS_VOID(
            "ML20",
            "A vote does not count if a voter of the same quorum knows a newer generation of its sender.",
            "Michael, Ports, Sharma, Szekeres, Recovering Shared Objects Without Stable Storage (DISC 2017)"),
    /** A disk error on one server must not reach the others. */
    DAMAGE_NEVER_SPREADS(
            "ML21",
            "A damaged value is only reported in promises. It is never proposed, sent as chosen, or delivered.",
            "Protocol-Aware Recovery 3.3"),
    /** The damaged value may be the chosen one. */
    DAMAGE_BLOCKS(
            "ML22",
            "A leader proposes no other value in a slot if an accept quorum may have accepted the damaged value.",
            "Protocol-Aware Recovery 3.3"),
    /** The sends to a peer and the figures of health rest on its record. */
    PROGRESS_ORDERED(
            "ML23",
            "A peer has accepted no slot that was not proposed to it, and its bytes in flight are those of its open pages.",
            "Ongaro, Consensus: Bridging Theory and Practice, 10.2.2"),

    /** A rolled-back disk must not fork the log. */
    LOGS_MATCH(
            "ML24",
            "A replica counts votes and learns values only under its own lineage, and a newer lineage changes no slot that it has delivered.",
            "Ongaro, Consensus: Bridging Theory and Practice, 3.5");

    private final String id;
    private final String sentence;
    private final String source;

    LogRule(String id, String sentence, String source) {
        this.id = id;
        this.sentence = sentence;
        this.source = source;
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

    /** Returns the paper and the section. */
    public String source() {
        return source;
    }
}
