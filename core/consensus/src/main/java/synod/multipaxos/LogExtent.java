package synod.multipaxos;

/**
 * The slots that a replica has.
 *
 * @param recordedUpTo the journal had the chosen values up to this slot at the start; 0 if it may have lost some
 * @param intactUpTo the replica has all values up to this slot, chosen or accepted
 * @param highestSlot the highest slot in which it has had a value, even after a gap
 */
public record LogExtent(long recordedUpTo, long intactUpTo, long highestSlot) {}
