package synod.replica.identity;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.HostPort;
import synod.kernel.Quorums;
import synod.replica.identity.links.LinkOwner;
import synod.replica.wire.peer.PeerHello;

/**
 * The logs that this process must not join, because a recovery has replaced them or because it has yielded to another one. After its
 * quarantine a server is empty, and would otherwise copy its old log from a peer that has not given it up yet.
 *
 * <p>Each entry rests on the answer from one address, and ends when another log answers there. The server number would not do: the members
 * in the data and the lines in the file can name different machines for it. An entry outlasts the last attempt to dial its address, so
 * the refusal names that address, and the restart that ends it.
 */
public final class ReplacedLogs {
    /** Each voter has an address in the file, and one among the members. */
    private static final int MAX_ADDRESSES = 2 * Quorums.MAX_VOTERS;

    /** @param isEstablished false for a timeline that has not shown a quorum. It may be a rehearsal */
    private record Successor(long ensembleId, List<Long> replaced, boolean isEstablished) {}

    /** Oldest first. */
    private final Map<HostPort, Successor> found = new LinkedHashMap<>();

    void onAnswer(LinkOwner.Answer answer) {
        Successor known = found.get(answer.address());
        if (known != null && known.ensembleId != answer.hello().ensembleId()) {
            found.remove(answer.address());
        }
        if (answer.isIntended() && answer.hello().standing().cluster().isRecovered()) {
            add(answer, answer.hello().standing().cluster().replaced(), answer.isOfWorkingQuorum());
        }
    }

    /** This server gives up its log for that of a foreign voter, which has the same id if one is a copy of the other. */
    void onYield(long ensembleId, LinkOwner.Answer to) {
        if (to.hello().ensembleId() != ensembleId) {
            add(to, List.of(ensembleId), true);
        }
    }

    private void add(LinkOwner.Answer answer, List<Long> replaced, boolean isEstablished) {
        found.merge(
                answer.address(),
                new Successor(answer.hello().ensembleId(), replaced, isEstablished),
                (known, next) -> new Successor(
                        next.ensembleId,
                        Stream.concat(known.replaced.stream(), replaced.stream())
                                .distinct()
                                .toList(),
                        known.isEstablished || isEstablished));
        if (found.size() > MAX_ADDRESSES) {
            found.remove(found.keySet().iterator().next());
        }
    }

    /** Returns an address whose answer has ruled out the log of a peer, or null. */
    @Nullable
    HostPort successorOf(PeerHello said) {
        return found.entrySet().stream()
                .filter(entry -> entry.getValue().replaced.contains(said.ensembleId()))
                .filter(entry ->
                        entry.getValue().isEstablished || !said.standing().hasQuorum())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }
}
