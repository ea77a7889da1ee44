package synod.replica.paxos;

import java.util.List;
import java.util.TreeMap;
import synod.kernel.NodeId;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.multipaxos.PaxosSettings;
import synod.paxos.Ballot;

/**
 * Holds back repetitions of a large page of the log. A peer repeats its question at short intervals, because it cannot know
 * the size of the answer. On a slow link each further copy would delay the next page. A link loses messages almost only
 * when it breaks, so the first copy is most likely on its way.
 */
final class LargeAnswers {
    private static final int MAX_DOUBLINGS = 3;

    /** @param ballot of a promise; {@link Ballot#ZERO} for chosen values */
    private record Sent(Ballot ballot, long firstSlot, int doublings, long repeatAt) {}

    private final PaxosSettings settings;
    private final TreeMap<NodeId, Sent> last = new TreeMap<>();

    LargeAnswers(PaxosSettings settings) {
        this.settings = settings;
    }

    /** Returns false if the message is a large page that this peer has just been sent. */
    boolean admits(long now, NodeId to, Message message) {
        if (message instanceof Message.Promise page) {
            return admits(now, to, page.ballot(), page.firstSlot(), page.entries());
        }
        if (message instanceof Message.Learned page) {
            return admits(now, to, Ballot.ZERO, page.firstSlot(), page.entries());
        }
        return true;
    }

    private boolean admits(long now, NodeId to, Ballot ballot, long firstSlot, List<Entry> entries) {
        long weight = 0;
        for (Entry entry : entries) {
            weight += entry.value().weight();
        }
        long transferNanos = settings.transferNanos(weight);
        if (transferNanos == 0) {
            return true;
        }
        int doublings = 0;
        Sent before = last.get(to);
        if (before != null && before.ballot.equals(ballot) && before.firstSlot == firstSlot) {
            if (now < before.repeatAt) {
                return false;
            }
            doublings = Math.min(before.doublings + 1, MAX_DOUBLINGS);
        } else if (before != null && now < before.repeatAt) {
            // The next page of a series uses the same link.
            doublings = before.doublings;
        }
        last.put(to, new Sent(ballot, firstSlot, doublings, now + (transferNanos << doublings)));
        return true;
    }

    /** Forgets a peer whose link is new or broken. */
    void forget(NodeId peer) {
        last.remove(peer);
    }
}
