package synod.replica.identity;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.kernel.LevelRange;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.links.Scheduler;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerHello;

/**
 * Lets a standalone server take the number in {@code myid} only when all other voters in its lines run without data. Otherwise several
 * standalone servers with the same new lines would each lead a cluster of their own. A server with an empty tree yields to a voter that has a cluster.
 */
final class EmptyPeersProbe extends Probe {
    /** This is longer than the pause after which a server dials again. */
    private static final int FIRST_REMINDER_MILLIS = 3_000;

    private static final int REMINDER_MILLIS = 60_000;

    /** Only a server without an ensemble accepts this id. */
    private final long inventedId;

    /** Names the file that keeps the data of an interrupted {@link Renumbering} through a wipe; otherwise empty. */
    private final String savedState;

    private final boolean isEmpty;
    private final boolean mayYield;
    private final SortedSet<NodeId> missing;
    private final SortedSet<NodeId> foreign = new TreeSet<>();

    EmptyPeersProbe(DataDirectory data, long inventedId, boolean isEmpty, boolean mayYield) {
        super(data);
        this.inventedId = inventedId;
        this.savedState = data.volumes().exists(Renumbering.STATE)
                ? ". To empty this server, also move " + data.volumes().nameOf(Renumbering.STATE) + " away"
                : "";
        this.isEmpty = isEmpty;
        this.mayYield = mayYield;
        this.missing = new TreeSet<>(lines.voters());
        missing.remove(self);
    }

    @Override
    void begin(Scheduler loop) {
        loop.after(FIRST_REMINDER_MILLIS, () -> remind(loop));
    }

    private void remind(Scheduler loop) {
        loop.log(LogLine.warn("waiting for {}: {}", subject(), status().text()));
        loop.after(REMINDER_MILLIS, () -> remind(loop));
    }

    @Override
    public String subject() {
        return "the other voters";
    }

    @Override
    public boolean needsLaterServers() {
        return true;
    }

    @Override
    public IdentityStatus status() {
        String cause = "this server has the data of a standalone server. It continues as server " + self.value()
                + " when all other voters run without data. ";
        return foreign.isEmpty()
                ? Diagnosis.ofMissing(State.PROBING, cause, List.copyOf(missing), links(), Remedy.START_VOTERS)
                : new IdentityStatus(
                        State.PROBING,
                        cause + "These have data: " + IdentityStatus.servers(foreign) + savedState,
                        Remedy.CHOOSE_CLUSTER);
    }

    @Override
    public long ensembleId() {
        return inventedId;
    }

    @Override
    public PeerHello.Standing standing() {
        return new PeerHello.Standing(ClusterId.first(inventedId), !isEmpty, false);
    }

    @Override
    public boolean hasInventedEnsemble() {
        return true;
    }

    @Override
    public void onAnswer(Answer answer) {
        NodeId peer = answer.hello().from();
        foreign.remove(peer);
        if (answer.hello().ensembleId() != 0 && missing.contains(peer)) {
            foreign.add(peer);
            if (mayYield) {
                end(new StartStep.Quarantine(StartStep.Cause.EMPTY_TREE, ForeignClusters.cause(foreign)));
            }
        }
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {
        foreign.remove(peer);
        if (missing.remove(peer) && missing.isEmpty()) {
            end(new StartStep.Run("all other voters are empty"));
        }
    }

    @Override
    public void onLinkDown(NodeId peer) {
        if (lines.voters().contains(peer)) {
            missing.add(peer);
        }
    }
}
