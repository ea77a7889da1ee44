/**
 * The journal: an append-only sequence of records in preallocated segments, with group commit. It uses the port {@link
 * synod.journal.Disk}.
 *
 * <p><b>Purpose.</b> A replica writes a promise here before it sends the promise (the ledger in Lamport, <i>The
 * Part-Time Parliament</i>). Appended records are collected in memory. One write and one fsync make all of them
 * durable.
 *
 * <p><b>Durability.</b> A record is durable when {@link synod.journal.Journal#syncedPosition()} has reached its
 * position. A segment is complete, durable and named before its first record is appended. An append therefore never
 * changes the size of a file. A record gets its space on the disk before it is appended, also where the segment has a hole.
 *
 * <p><b>Torn tail or damage.</b> See Alagappan et al., <i>Protocol-Aware Recovery for Consensus-Based Storage</i>
 * (2018). A crash may leave a part of a record that was never durable. The journal removes this torn tail. A bad record
 * that was durable is damage: other servers may rely on it, so it is reported and kept. The difference is the evidence.
 * Each record contains the durable position at the time of writing. The existence of a segment proves that everything
 * before it was durable. A small file, the watermark, has the latest value of both. A bad record with evidence is
 * damage, and a bad record without evidence is a torn tail.
 *
 * <p><b>Doubtful cases count as damage:</b>
 *
 * <ul>
 *   <li>the newest segment is too short, or a part after its last good record is unreadable: it may have had durable
 *       records that the watermark did not include yet;
 *   <li>the name and the header of a segment differ, or two segments have the same positions;
 *   <li>there are segments, but the watermark is missing or both of its copies are bad;
 *   <li>one copy of the watermark is bad, which a crash cannot cause, and the journal seems to have a torn tail, or ends
 *       with a damaged record.
 * </ul>
 *
 * <p><b>Limits.</b> Two cases remain undetected. If a power loss removes the latest watermark <i>and</i> the last
 * durable batch is damaged, the result looks like a torn tail. If an operator restores the whole folder from an old
 * copy, it looks like an earlier state. Only the other replicas can detect the second case.
 *
 * <p><b>Not in this package:</b> threads and clocks (the host decides when to call fsync), retries (a failed write or
 * fsync ends the journal), and the meaning of records.
 */
@NullMarked
package synod.journal;

import org.jspecify.annotations.NullMarked;
