/**
 * Exhaustive search of single-decree Paxos with two proposers, three acceptors and a limited number of rounds. It covers
 * every order in which messages arrive, are lost or repeated, and in which processes crash between two effects. In every
 * state, a checker with a view of all processes checks the rules S1 to S3, P1a, P2a, P2b and P2c.
 */
@NullMarked
package synod.sim.paxos;

import org.jspecify.annotations.NullMarked;
