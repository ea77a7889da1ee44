package synod.transactions;

import synod.kernel.NodeId;
import synod.kernel.Note;

/**
 * Reports that the participant did not answer a message, because it has lost its journal.
 *
 * @param from the sender of the message
 */
public record JournalLost(NodeId from) implements Note {}
