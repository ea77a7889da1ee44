package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.paxos.Ballot;

/**
 * Comes with the question of a voter for a read: after that read had arrived, the voter had promised nothing above the ballot. It takes
 * the place of the voter's answer to a heartbeat, for this question alone.
 *
 * @param generations the generations that the voter knows, its own among them
 * @param lineageId the {@link LogMatching#lineageId} of the voter
 */
public record AskerVote(
        Ballot ballot, NodeNumbers generations, @Nullable Ballot lineageId) {}
