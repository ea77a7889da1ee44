package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import synod.kernel.Note;
import synod.replica.ReplicaNote;
import synod.replica.identity.StartStep;
import synod.replica.identity.data.StopMark;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.sim.host.ViolationException;

/** Checks that a later timeline stops a server, or takes its data, only if it has got its voters or an admin has consented. */
final class TimelineChecker {
    private final IdentityWorld world;

    /** The processes that were connected with a survivor when its recovery began, and have not served since. */
    private final List<NodeRun> consented = new ArrayList<>();

    /** The ensembles that a timeline with all its voters has replaced. */
    private final Set<Long> superseded = new TreeSet<>();

    TimelineChecker(IdentityWorld world) {
        this.world = world;
    }

    void onNote(NodeRun run, Note note) {
        if (note instanceof ReplicaNote.Serving) {
            consented.remove(run);
        }
    }

    /** A running node ends for a step. */
    void onStep(SimHost host, StartStep step) {
        findSuperseded();
        boolean isSuperseded = superseded.contains(host.ensembleId());
        if (step instanceof StartStep.Recover && host.links != null) {
            for (SimHost peer : host.links.peers()) {
                if (peer.run != null && !peer.isServing()) {
                    consented.add(peer.run);
                }
            }
        } else if (step instanceof StartStep.Quarantine move && move.cause() == StartStep.Cause.OUTRANKED) {
            if (!isSuperseded && !consented.contains(host.run)) {
                throw new ViolationException(
                        host + " gives up its data without a quorum or a consent" + world.describe());
            }
            world.count(isSuperseded ? "replaced by a quorum" : "replaced by consent");
        } else if (step instanceof StartStep.Stop stop) {
            if (stop.mark() == StopMark.SUPERSEDED && !isSuperseded) {
                throw new ViolationException("a lone later timeline has stopped " + host + world.describe());
            }
            world.count(stop.mark() == StopMark.SUPERSEDED ? "superseded" : "suspended");
        }
    }

    void look() {
        findSuperseded();
        for (SimHost host : world.hosts) {
            if (host.files.data.stopMark != null && host.identity() != null && host.isServing()) {
                throw new ViolationException(host + " serves despite its mark " + host.files.data.stopMark);
            }
        }
    }

    private void findSuperseded() {
        for (SimHost host : world.hosts) {
            PaxosReplica node = host.replica();
            if (node != null
                    && node.log().cluster().isRecovered()
                    && ServerList.of(node.membership()).voters().size()
                            == node.membership().voters().size()) {
                superseded.addAll(node.log().cluster().replaced());
            }
        }
    }
}
