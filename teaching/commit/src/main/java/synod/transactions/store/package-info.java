/**
 * Transactional key-value store after ARIES (Mohan, Haderle, Lindsay, Pirahesh, Schwarz, <i>ARIES: A Transaction Recovery
 * Method Supporting Fine-Granularity Locking and Partial Rollbacks Using Write-Ahead Logging</i>, 1992). It is a small version:
 * the journal contains complete values before and after each change.
 *
 * <p><b>Durable data.</b> The journal ({@link synod.transactions.record}), and pages with all keys. Each page has two files,
 * which are written in turn. A page can be written at any time after a commit (<i>no-force</i>), and can contain changes that
 * are undone later (<i>steal</i>). So a restart must redo and undo changes.
 *
 * <p><b>Rules</b> ({@link synod.transactions.record.StoreRule}). W1: the changes of a page are durable before the page is
 * written. W3: {@link synod.transactions.store.StoreRecovery} analyses the journal, repeats all changes, and undoes those
 * without an outcome. It repeats a change only if the key has the value before the change; any other value is damage. W4:
 * prepared transactions have their locks before the store is available. W7: {@link synod.transactions.lock}. W8: a checkpoint
 * writes the state of all open transactions and does not wait for them.
 *
 * <p><b>Not included:</b> decisions about outcomes, messages, threads, time, and ranges of keys.
 */
@NullMarked
package synod.transactions.store;

import org.jspecify.annotations.NullMarked;
