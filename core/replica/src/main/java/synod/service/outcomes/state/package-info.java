/**
 * The outcome registry: a replicated state machine that stores the outcomes of transactions across databases.
 *
 * <p>A <em>realm</em> is a group of transaction managers that recover each other. Each manager works in an <em>epoch</em>,
 * which ends with its session. The registry writes an outcome once, and accepts no commit decision of a closed epoch. So a
 * transaction of a closed epoch without an entry is aborted. {@link synod.registry.RegistryRule} lists the rules, and {@code
 * docs/develop/transactions.md} is the guide. The state is durable through the log and the snapshots.
 */
@NullMarked
package synod.service.outcomes.state;

import org.jspecify.annotations.NullMarked;
