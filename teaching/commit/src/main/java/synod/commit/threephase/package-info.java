/**
 * Three-phase commit in four variants (D. Skeen, <i>Nonblocking Commit Protocols</i>, 1981, and <i>A Quorum-Based Commit
 * Protocol</i>, 1982; I. Keidar, D. Dolev, <i>Increasing the Resilience of Distributed and Replicated Database Systems</i>,
 * 1998). Between the votes and the commit, the coordinator announces that all participants voted yes. So
 * no participant can commit while another one may still abort alone.
 *
 * <pre>
 *  coordinator                participants
 *     |  Prepare  ("can you?")     |  working
 *     |---------------------------&gt;|
 *     |          Voted             |  uncertain: it voted yes
 *     |&lt;---------------------------|
 *     |        PreCommit           |
 *     |---------------------------&gt;|  pre-committed: it knows that all voted yes
 *     |       Acknowledged         |
 *     |&lt;---------------------------|
 *     |         Decided            |
 *     |---------------------------&gt;|  committed
 * </pre>
 *
 * <p>The variants ({@link synod.commit.threephase.ThreePhaseVariant}) differ in the reaction to a failed coordinator. No
 * variant is both correct and free of blocking if the network can have partitions: <i>textbook</i> and <i>skeen</i> do not
 * block, but can have two outcomes. <i>quorum</i> and <i>e3pc</i> have one outcome, but a side without a majority waits.
 *
 * <p>Start with {@code Participant}, then read {@code Termination}. {@code Coordinator} leads a run without failures.
 *
 * <p><b>Durable data</b> ({@link synod.commit.threephase.Record}). A participant writes each phase before it reports the
 * phase, with the two counters of <i>e3pc</i>. The coordinator writes that it asks for votes, that all voted yes, and the
 * outcome.
 *
 * <p><b>Read-only votes</b> count as yes votes here.
 */
@NullMarked
package synod.commit.threephase;

import org.jspecify.annotations.NullMarked;
