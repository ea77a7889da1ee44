package synod.journal;

import synod.kernel.Bytes;

/**
 * A record of the journal. The first four fields are its identity. They have their own checksum, so the identity is
 * known even if the body is damaged. The journal does not interpret any field.
 *
 * @param kind the kind of record
 * @param slot the slot that the record belongs to, or any number
 * @param round the round of a ballot, or any number
 * @param node the node of a ballot, or any number
 * @param body the rest of the record, as encoded by the writer
 */
public record JournalRecord(int kind, long slot, long round, int node, Bytes body) {}
