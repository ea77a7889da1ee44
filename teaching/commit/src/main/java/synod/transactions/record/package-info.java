/**
 * Journal of a participant. It contains undo and redo records after ARIES (Mohan, Haderle, Lindsay, Pirahesh, Schwarz, 1992),
 * and the records of the commit protocol.
 *
 * <p><b>Durable data.</b> All records. {@code synod.journal} provides lengths, checksums and positions, and distinguishes a
 * torn tail from damage. The header of a record contains the transaction and has a checksum of its own. So a record with a
 * damaged body still shows its transaction.
 *
 * <p><b>Rules</b> ({@link synod.transactions.record.StoreRule}): W1 to W9. This package keeps W5: it does not open a damaged
 * journal.
 *
 * <p><b>Not included:</b> the use of the records.
 */
@NullMarked
package synod.transactions.record;

import org.jspecify.annotations.NullMarked;
