/**
 * Paxos Commit (J. Gray, L. Lamport, <i>Consensus on Transaction Commit</i>, 2006): for each participant one instance of
 * single-decree Paxos decides whether it is prepared, and the transaction is committed if all of them are. No single
 * process is needed: any acceptor can lead, and finds the outcome with a majority of the acceptors.
 *
 * <pre>
 *  first participant     leader         other participants      acceptors (F + 1 of 2F + 1)
 *     | Request             |                   |                   |
 *     |--------------------&gt;|      Prepare      |                   |
 *     |                     |------------------&gt;|                   |
 *     | Accept, ballot 0    |                   | Accept, ballot 0  |
 *     |---------------------------------------------------------&gt;  | one record for all instances
 *     |                     |              Accepted                 |
 *     |                     |&lt;--------------------------------------|
 *     |      Decided        |      Decided      |
 *     |&lt;--------------------|------------------&gt;|
 * </pre>
 *
 * <p>Start with {@code Participant}, then read {@code Acceptor}, whose instances are {@link synod.paxos.Acceptor}s, and
 * {@code Leader}. {@link synod.commit.paxos.PaxosCommit} combines the roles.
 *
 * <p><b>Durable data</b> ({@link synod.commit.paxos.Record}). A participant writes that it is prepared, and the outcome. An
 * acceptor writes its promises and accepted values of all instances in one record. A leader writes nothing: its ballots
 * contain its incarnation, so they are unique.
 *
 * <p><b>Participants.</b> The application lists them when it asks to commit. With an open transaction, they join at the
 * {@code Registrar} of the origin until then.
 *
 * <p><b>Blocking.</b> Participants that voted yes wait while fewer than F + 1 acceptors are reachable.
 *
 * <p><b>Read-only votes</b> count as yes votes here.
 */
@NullMarked
package synod.commit.paxos;

import org.jspecify.annotations.NullMarked;
