package synod.sim.paxos;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.NodeId;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosRule;
import synod.sim.paxos.PaxosFacts.Fact;

/**
 * Checks the rules of single-decree Paxos ({@link PaxosRule}) against all facts of a run. It shares no code with the
 * processes that it checks.
 */
public final class DecreeChecker {
    private final int acceptors;
    private final Set<Bytes> requested = new LinkedHashSet<>();
    private final TreeMap<Ballot, TreeMap<NodeId, Bytes>> votes = new TreeMap<>();
    private final TreeMap<Ballot, Set<Bytes>> proposed = new TreeMap<>();
    private final Set<Bytes> learnt = new LinkedHashSet<>();

    /** @param facts all facts so far */
    public DecreeChecker(int acceptors, Iterable<Fact> facts) {
        this.acceptors = acceptors;
        for (Fact fact : facts) {
            switch (fact) {
                case Fact.Requested request -> requested.add(request.value());
                case Fact.Voted vote -> addVote(vote);
                case Fact.Learnt result -> learnt.add(result.value());
                case Fact.Sent sent -> addProposal(sent);
                case Fact.Promised _ -> {
                    // Only brokenBy needs promises.
                }
            }
        }
    }

    private void addVote(Fact.Voted vote) {
        votes.computeIfAbsent(vote.ballot(), key -> new TreeMap<>()).put(vote.acceptor(), vote.value());
    }

    private void addProposal(Fact.Sent sent) {
        if (sent.message() instanceof Message.Accept accept) {
            proposed.computeIfAbsent(accept.ballot(), key -> new LinkedHashSet<>())
                    .add(accept.value());
        }
    }

    /** Returns the first violated rule, or null. */
    @Nullable
    public PaxosRule broken() {
        NavigableMap<Ballot, Bytes> chosen = chosen();
        Set<Bytes> values = new LinkedHashSet<>(chosen.values());
        if (!requested.containsAll(values)) {
            return PaxosRule.S1;
        }
        if (values.size() > 1) {
            return PaxosRule.S2;
        }
        if (!values.containsAll(learnt)) {
            return PaxosRule.S3;
        }
        for (Set<Bytes> ofBallot : proposed.values()) {
            if (ofBallot.size() > 1) {
                return PaxosRule.BALLOT;
            }
        }
        if (!chosen.isEmpty()) {
            Bytes value = chosen.firstEntry().getValue();
            for (TreeMap<NodeId, Bytes> above : votes.tailMap(chosen.firstKey()).values()) {
                if (above.values().stream().anyMatch(vote -> !vote.equals(value))) {
                    return PaxosRule.P2A;
                }
            }
            for (Set<Bytes> above : proposed.tailMap(chosen.firstKey()).values()) {
                if (above.stream().anyMatch(proposal -> !proposal.equals(value))) {
                    return PaxosRule.P2B;
                }
            }
        }
        for (var entry : proposed.entrySet()) {
            for (Bytes value : entry.getValue()) {
                if (!isSafe(entry.getKey(), value)) {
                    return PaxosRule.P2C;
                }
            }
        }
        return null;
    }

    /** Returns the values that a majority has accepted, by ballot. */
    public NavigableMap<Ballot, Bytes> chosen() {
        TreeMap<Ballot, Bytes> chosen = new TreeMap<>();
        votes.forEach((ballot, byAcceptor) -> {
            for (Bytes value : new LinkedHashSet<>(byAcceptor.values())) {
                long count = byAcceptor.values().stream().filter(value::equals).count();
                if (count > acceptors / 2) {
                    chosen.put(ballot, value);
                }
            }
        });
        return chosen;
    }

    /**
     * Returns true if P2c allows the proposal: a majority has accepted nothing below {@code ballot}, or its highest accepted
     * proposal below {@code ballot} has this value. For the second case, the method tries each vote for the value as the
     * highest vote of a majority.
     */
    private boolean isSafe(Ballot ballot, Bytes value) {
        TreeMap<NodeId, Ballot> lastVotes = new TreeMap<>();
        TreeSet<Ballot> limits = new TreeSet<>();
        votes.headMap(ballot)
                .forEach((voted, byAcceptor) -> byAcceptor.forEach((acceptor, vote) -> {
                    lastVotes.put(acceptor, voted);
                    if (vote.equals(value)) {
                        limits.add(voted);
                    }
                }));
        int silent = acceptors - lastVotes.size();
        if (silent > acceptors / 2) {
            return true;
        }
        for (Ballot limit : limits) {
            int within = silent;
            for (Ballot last : lastVotes.values()) {
                within += last.compareTo(limit) <= 0 ? 1 : 0;
            }
            boolean hasVoteAtLimit = lastVotes.containsValue(limit);
            if (hasVoteAtLimit && within > acceptors / 2) {
                return true;
            }
        }
        return false;
    }

    /**
     * Checks P1a for one accept request that an acceptor has handled without a crash. It must accept unless it has promised a
     * higher ballot.
     *
     * @param before the facts before the request
     * @param news the facts that the request made true
     * @return P1a if the acceptor violated it, else null
     */
    static @Nullable PaxosRule brokenBy(
            NodeId acceptor, Message.Accept accept, Iterable<Fact> before, List<Fact> news) {
        boolean promisedMore = false;
        boolean votedAlready = false;
        for (Fact fact : before) {
            promisedMore |= fact instanceof Fact.Promised promised
                    && promised.acceptor().equals(acceptor)
                    && promised.ballot().compareTo(accept.ballot()) > 0;
            votedAlready |= fact.equals(new Fact.Voted(acceptor, accept.ballot(), accept.value()));
        }
        boolean votes = news.contains(new Fact.Voted(acceptor, accept.ballot(), accept.value()));
        boolean isRight = promisedMore ? !votes || votedAlready : votes || votedAlready;
        return isRight ? null : PaxosRule.P1A;
    }

    /** Returns true if {@link #broken} uses this fact. */
    static boolean isRelevant(Fact fact) {
        boolean isOtherMessage = fact instanceof Fact.Sent sent && !(sent.message() instanceof Message.Accept);
        return !isOtherMessage && !(fact instanceof Fact.Promised);
    }
}
