package synod.multipaxos;

/**
 * The slots that a leader has proposed and for which it has not counted a quorum yet. Each slot has a mask of the
 * voters that accepted it, and the time when it was first sent. The window is a ring of two arrays and allocates nothing
 * per slot.
 */
final class ProposalWindow {
    private long[] votes = new long[64];
    private long[] sentAt = new long[64];

    /** The lowest open slot. */
    private long low;

    /** The next free slot. */
    private long next;

    private long weight;

    ProposalWindow(long low) {
        this.low = low;
        this.next = low;
    }

    long low() {
        return low;
    }

    long next() {
        return next;
    }

    boolean isEmpty() {
        return low == next;
    }

    int size() {
        return (int) (next - low);
    }

    /** Returns the approximate size of the open values, in bytes. */
    long weight() {
        return weight;
    }

    /** Opens the next slot and returns it. */
    long open(int valueWeight, long now) {
        reserve();
        long slot = next++;
        votes[index(slot)] = 0;
        sentAt[index(slot)] = now;
        weight += valueWeight;
        return slot;
    }

    /** Closes the lowest open slot. */
    void close(int valueWeight) {
        low++;
        weight -= valueWeight;
    }

    /** Adds a voter to the open slots from {@code first} to {@code last}. A repeated vote changes nothing. */
    void vote(long first, long last, long bit) {
        for (long slot = Math.max(first, low); slot <= Math.min(last, next - 1); slot++) {
            votes[index(slot)] |= bit;
        }
    }

    long votes(long slot) {
        return votes[index(slot)];
    }

    long sentAt(long slot) {
        return sentAt[index(slot)];
    }

    /** Removes the votes of these voters. */
    void discardVotes(long voters) {
        for (long slot = low; slot < next; slot++) {
            votes[index(slot)] &= ~voters;
        }
    }

    private int index(long slot) {
        return (int) (slot & (votes.length - 1));
    }

    private void reserve() {
        if (size() < votes.length) {
            return;
        }
        long[] newVotes = new long[votes.length * 2];
        long[] newSentAt = new long[votes.length * 2];
        for (long slot = low; slot < next; slot++) {
            newVotes[(int) (slot & (newVotes.length - 1))] = votes[index(slot)];
            newSentAt[(int) (slot & (newVotes.length - 1))] = sentAt[index(slot)];
        }
        votes = newVotes;
        sentAt = newSentAt;
    }
}
