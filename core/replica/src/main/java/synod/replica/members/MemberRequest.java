package synod.replica.members;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.multipaxos.ChangeMode;
import synod.replica.members.MemberChanges.Outcome;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.peer.PeerMessage.MembersAnswer.Verdict;

/**
 * One change of the members, at the server that was asked for it. It has up to three steps. The server repeats its question to
 * the leader until a step is done.
 *
 * <ol>
 *   <li>New voters become learners. They have no line in the list, so clients see no change.
 *   <li>The wanted members are proposed when these learners have caught up.
 *   <li>A quorum of the new voters stores the change.
 * </ol>
 *
 * <p>A request that needs only a quorum does not wait for a new voter that is absent, and only briefly for one that is behind.
 */
final class MemberRequest {
    private static final long NEVER = Long.MAX_VALUE;

    /** A request that needs only a quorum waits this part of its patience for all running voters. */
    private static final int GRACE_DIVISOR = 10;

    private enum Step {
        /** Asks whether the wanted members are possible, and ends with the answer. */
        CHECK,
        ADD_LEARNERS,
        /** Asks whether the new voters keep up, until they have done so for long enough. */
        WATCH_LEARNERS,
        PROPOSE,
        AWAIT_COMPLETION
    }

    /**
     * The conditions of a change.
     *
     * @param steadyNanos new voters must keep up with the log for this time
     * @param patienceNanos the change is given up if it has not been proposed after this time
     * @param needsOnlyQuorum false if every new voter must catch up
     * @param isOfClient true if the same members get a new version too, as in ZooKeeper. Clients wait for the event of that
     */
    record Limits(long steadyNanos, long patienceNanos, boolean needsOnlyQuorum, boolean isOfClient) {}

    private final ServerList present;
    private final long version;
    private final ServerList wanted;
    private final Limits limits;
    private final long begun;
    private final Consumer<Outcome> then;

    /** The tokens of the proposals of the wanted members that no leader has refused. Each of them may still be chosen. */
    private final TreeSet<Long> proposals = new TreeSet<>();

    private Step step;

    /** True after the log has delivered a proposal of the wanted members. */
    private boolean isChosen;

    /** Answers with a lower token belong to an earlier step. */
    private long firstToken = NEVER;

    private long steadySince = NEVER;
    private Verdict last = Verdict.NOT_LEADING;
    private @Nullable Outcome outcome;

    /**
     * @param present the list from which the caller has derived the wanted one
     * @param version the version of that list
     * @param then receives the outcome
     */
    MemberRequest(
            ServerList present, long version, ServerList wanted, Limits limits, long now, Consumer<Outcome> then) {
        this.present = present;
        this.version = version;
        this.wanted = wanted;
        this.limits = limits;
        this.begun = now;
        this.then = then;
        this.step = Step.CHECK;
    }

    /** Starts to change these members. Without this call, the request only checks whether the change is possible. */
    void start(Membership current) {
        if (!limits.isOfClient && wanted.equals(ServerList.of(current))) {
            moveTo(Step.AWAIT_COMPLETION);
        } else if (!wanted.voters().stream().allMatch(current::contains)) {
            moveTo(Step.ADD_LEARNERS);
        } else {
            boolean hasNewVoter = wanted.voters().stream().anyMatch(voter -> current.indexOf(voter) < 0);
            moveTo(hasNewVoter && limits.steadyNanos > 0 ? Step.WATCH_LEARNERS : Step.PROPOSE);
        }
    }

    /** Ends the request before its first question. */
    void refuse(Outcome reason) {
        outcome = reason;
    }

    private void moveTo(Step next) {
        step = next;
        firstToken = NEVER;
        steadySince = NEVER;
    }

    /** Returns the time since the start, at least 1; 0 for a request that changes nothing. */
    long ageNanos(long now) {
        return step == Step.CHECK ? 0 : Math.max(1, now - begun);
    }

    /** Returns true if the change waits for a new voter. */
    boolean isCatchingUp() {
        return step == Step.WATCH_LEARNERS || last == Verdict.VOTER_BEHIND;
    }

    /** Continues after the log has delivered a membership. Earlier proposals have no effect from now on. */
    void onMembership(long slot, Membership membership) {
        if (outcome != null || step == Step.CHECK) {
            return;
        }
        if (isChosen) {
            // A leader proposes a membership only after the previous change is complete.
            outcome = Outcome.DONE;
        } else if (ServerList.version(membership, slot) == version) {
            start(membership);
        } else if (!proposals.isEmpty() && wanted.equals(ServerList.of(membership))) {
            isChosen = true;
            moveTo(Step.AWAIT_COMPLETION);
        } else {
            // The wanted list would undo the other change.
            outcome = Outcome.CONFLICT;
        }
        proposals.clear();
    }

    /**
     * Returns the next question to the leader.
     *
     * @param slot the slot of the current members
     * @param isRunning tests whether a server is connected
     */
    PeerMessage.ChangeMembers question(
            long now, long token, long slot, Membership current, Predicate<NodeId> isRunning) {
        List<NodeId> awaited = awaitedVoters(now, current, isRunning);
        if (step == Step.ADD_LEARNERS && awaited.stream().allMatch(current::contains)) {
            moveTo(Step.PROPOSE);
        }
        firstToken = Math.min(firstToken, token);
        return switch (step) {
            case CHECK, WATCH_LEARNERS ->
                new PeerMessage.ChangeMembers(token, ChangeMode.CHECK, slot, target(current, isRunning));
            case ADD_LEARNERS ->
                new PeerMessage.ChangeMembers(token, ChangeMode.PROPOSE, slot, withLearners(current, awaited));
            case PROPOSE -> {
                proposals.add(token);
                boolean awaitsNewVoter = awaited.stream().anyMatch(voter -> current.indexOf(voter) < 0);
                boolean isQuorumEnough = limits.needsOnlyQuorum && (!awaitsNewVoter || isGraceOver(now));
                ChangeMode mode = isQuorumEnough ? ChangeMode.PROPOSE_WITH_QUORUM : ChangeMode.PROPOSE;
                yield new PeerMessage.ChangeMembers(token, mode, slot, target(current, isRunning));
            }
            // The leader would accept the same members again as soon as their change is complete.
            case AWAIT_COMPLETION -> new PeerMessage.ChangeMembers(token, ChangeMode.CHECK, slot, current);
        };
    }

    /** Returns the wanted voters that must learn before the change is proposed. */
    private List<NodeId> awaitedVoters(long now, Membership current, Predicate<NodeId> isRunning) {
        Predicate<NodeId> isLearning = isRunning.and(current::contains);
        Predicate<NodeId> isAwaited = voter -> true;
        if (isGraceOver(now) && wanted.membership().isQuorum(isLearning)) {
            isAwaited = isLearning;
        } else if (limits.needsOnlyQuorum && wanted.membership().isQuorum(isRunning)) {
            isAwaited = isRunning;
        }
        return wanted.voters().stream().filter(isAwaited).toList();
    }

    private boolean isGraceOver(long now) {
        return limits.needsOnlyQuorum && now - begun >= limits.patienceNanos / GRACE_DIVISOR;
    }

    private Membership withLearners(Membership current, List<NodeId> voters) {
        TreeSet<NodeId> learners = new TreeSet<>(current.observers());
        voters.stream().filter(voter -> !current.contains(voter)).forEach(learners::add);
        return new Membership(
                current.voters(), List.copyOf(learners), current.quorums(), present.unchangedAddresses(version));
    }

    /** Returns the wanted members. Running servers that leave become {@link LeavingServers}, so that they can serve their clients. */
    private Membership target(Membership current, Predicate<NodeId> isRunning) {
        Membership next = wanted.membership();
        List<NodeId> former = new ArrayList<>(current.observers());
        current.voters().stream().map(Member::id).forEach(former::add);
        TreeSet<NodeId> learners = new TreeSet<>(next.observers());
        former.stream()
                .filter(server -> !next.contains(server) && isRunning.test(server))
                .forEach(learners::add);
        List<Member> voters = next.voters().stream()
                .map(voter -> new Member(voter.id(), current.priorityOf(voter.id())))
                .toList();
        return new Membership(voters, List.copyOf(learners), next.quorums(), next.addresses());
    }

    /** Handles an answer of the leader. It may belong to an earlier question, if the leader is far away. */
    void onAnswer(long now, PeerMessage.MembersAnswer answer) {
        if (answer.token() < firstToken || outcome != null) {
            return;
        }
        last = answer.verdict();
        if (last != Verdict.ACCEPTED) {
            proposals.remove(answer.token());
            steadySince = NEVER;
        }
        switch (step) {
            case CHECK ->
                outcome = switch (last) {
                    // A new voter that is connected has time to catch up.
                    case ACCEPTED, VOTER_BEHIND -> Outcome.POSSIBLE;
                    case NO_QUORUM, IN_PROGRESS -> refusal();
                    case NOT_LEADING, OUTDATED -> null;
                };
            case WATCH_LEARNERS -> {
                steadySince = last == Verdict.ACCEPTED ? Math.min(steadySince, now) : NEVER;
                if (steadySince != NEVER && now - steadySince >= limits.steadyNanos) {
                    moveTo(Step.PROPOSE);
                }
            }
            case AWAIT_COMPLETION -> outcome = last == Verdict.ACCEPTED ? Outcome.DONE : null;
            case ADD_LEARNERS, PROPOSE -> {}
        }
        if (last == Verdict.NO_QUORUM && !mayHaveEffect()) {
            outcome = Outcome.NO_QUORUM;
        }
    }

    private boolean mayHaveEffect() {
        return step == Step.AWAIT_COMPLETION || !proposals.isEmpty();
    }

    private Outcome refusal() {
        return switch (last) {
            case NO_QUORUM, VOTER_BEHIND, ACCEPTED -> Outcome.NO_QUORUM;
            case IN_PROGRESS -> Outcome.IN_PROGRESS;
            case NOT_LEADING, OUTDATED -> Outcome.UNKNOWN;
        };
    }

    /** Returns false if the time is over, and the request only waits for the effect of its earlier proposals. */
    boolean hasQuestion(long now) {
        return step == Step.AWAIT_COMPLETION || now - begun < limits.steadyNanos + limits.patienceNanos;
    }

    /** Returns the outcome, or null while the request is open. A refusal is certain: no proposal can still be chosen. */
    @Nullable
    Outcome outcome(long now) {
        long late = now - begun - limits.steadyNanos - limits.patienceNanos;
        if (outcome != null || late < 0) {
            return outcome;
        }
        if (mayHaveEffect()) {
            return late < limits.patienceNanos ? null : Outcome.UNKNOWN;
        }
        return refusal();
    }

    /** Passes the outcome to the caller. */
    void end(Outcome result) {
        then.accept(result);
    }
}
