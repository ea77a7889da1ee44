package synod.replica.paxos;

/**
 * The positions in the journal of accepted values that are not applied yet. A restart needs them besides the snapshot.
 * This is a queue in the order of positions; applied slots leave at its ends.
 */
final class AcceptedPositions {
    private long[] slots = new long[64];
    private long[] positions = new long[64];
    private int head;
    private int size;

    void add(long slot, long position) {
        if (size == slots.length) {
            grow();
        }
        int at = (head + size++) & (slots.length - 1);
        slots[at] = slot;
        positions[at] = position;
    }

    void onApplied(long appliedSlot) {
        while (size > 0 && slots[head] <= appliedSlot) {
            head = (head + 1) & (slots.length - 1);
            size--;
        }
        // A server that catches up writes and applies old slots, while newer proposals wait at the head.
        while (size > 0 && slots[(head + size - 1) & (slots.length - 1)] <= appliedSlot) {
            size--;
        }
    }

    /** Returns the first position that is still needed, or {@code otherwise} if there is none. */
    long first(long otherwise) {
        return size == 0 ? otherwise : positions[head];
    }

    private void grow() {
        int capacity = slots.length;
        long[] newSlots = new long[2 * capacity];
        long[] newPositions = new long[2 * capacity];
        for (int i = 0; i < size; i++) {
            newSlots[i] = slots[(head + i) & (capacity - 1)];
            newPositions[i] = positions[(head + i) & (capacity - 1)];
        }
        slots = newSlots;
        positions = newPositions;
        head = 0;
    }
}
