package synod.multipaxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import synod.kernel.NodeId;

/** Tracks which members have answered a leader within the last election timeout. */
final class RecentContacts {
    private final List<NodeId> others;
    private final long windowNanos;

    /** When each of {@link #others} was last heard, in the same order. */
    private final long[] heardAt;

    private List<NodeId> recent;

    /** At first every member counts as heard, so that it has a whole window to answer. */
    RecentContacts(MembershipIndex members, PaxosSettings settings, long now) {
        this.others = members.others();
        this.windowNanos = settings.electionTimeoutNanos();
        this.heardAt = new long[others.size()];
        this.recent = List.copyOf(others);
        Arrays.fill(heardAt, now);
    }

    void onHeard(long now, NodeId member) {
        int index = others.indexOf(member);
        if (index >= 0) {
            heardAt[index] = now;
        }
    }

    /** Notes a time in which the leader did not run, and so could hear no member. */
    void onPause(long nanos) {
        for (int i = 0; i < heardAt.length; i++) {
            heardAt[i] += nanos;
        }
    }

    /** Returns the members that were heard within the window. */
    List<NodeId> recent(long now) {
        int count = 0;
        boolean isSame = true;
        for (int i = 0; i < heardAt.length; i++) {
            if (now - heardAt[i] < windowNanos) {
                isSame = isSame && count < recent.size() && recent.get(count).equals(others.get(i));
                count++;
            }
        }
        if (!isSame || count != recent.size()) {
            List<NodeId> changed = new ArrayList<>(count);
            for (int i = 0; i < heardAt.length; i++) {
                if (now - heardAt[i] < windowNanos) {
                    changed.add(others.get(i));
                }
            }
            recent = List.copyOf(changed);
        }
        return recent;
    }
}
