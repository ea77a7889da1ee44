/**
 * The decisions of the transaction manager: two-phase commit over XA resources, and recovery.
 *
 * <p>XA calls block, so the classes are procedures over ports and not event handlers. They have no thread, no clock and no
 * durable data. {@code synod.jta} runs them on real resources, and the simulator runs them on faulty ones. They keep the rules
 * R2 to R4 and R7 of {@link synod.registry.RegistryRule}, and these:
 *
 * <ul>
 *   <li>J1: a branch is finished only if the call returns normally, or if a complete scan does not list it.
 *   <li>J2: the connection of a branch that may be prepared returns to no pool.
 *   <li>J3: if a resource can look up the result of a missing branch, recovery asks it.
 *   <li>J4: recovery records the answers of a resource only if its fingerprint is the one in the decision.
 * </ul>
 *
 * <p>As event handlers they would need a second layer that makes the calls, and the simulator would not run it. Most errors of
 * transaction managers are in that layer: in the order of calls and the reading of their answers.
 */
@NullMarked
package synod.transactions.xa;

import org.jspecify.annotations.NullMarked;
