/**
 * Checkers that know only the guarantees of the system, not its code: a recorder of client operations; a
 * linearizability checker (J. Wing and C. Gong, <i>Testing and Verifying Concurrent Objects</i>, 1993; G. Lowe,
 * <i>Testing for linearizability</i>, 2017); a checker for ZooKeeper's session guarantees; and one for the page of
 * guarantees, which needs a history with times.
 *
 * <p>An operation succeeds, is refused, or has an <i>unknown</i> result. An operation with an unknown result may take
 * effect once, at any time until its session reconnects or ends, or never.
 *
 * <p>A checker can run out of steps. It then reports <i>undecided</i>, which callers treat as a failure.
 *
 * <p>This package uses no clocks, no threads, and no other code of Synod.
 */
@NullMarked
package synod.check;

import org.jspecify.annotations.NullMarked;
