package synod.sim.world.identity;

import java.util.List;
import java.util.Objects;
import synod.multipaxos.Message;
import synod.paxos.Ballot;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.members.MemberPolicy;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;
import synod.sim.disk.CrashStyle;

/** Scripts in which a server gets an earlier state of its own disk. */
final class RestoredDiskScripts extends IdentityScript {
    RestoredDiskScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    /** A leader that was elected after a restore acknowledges a write. One of the two disks with that write is then lost. */
    void diskLossAfterARestore() {
        Deployment cluster = running("a", 3);
        SimHost lagging = cluster.host(3);
        SimDirectory backup = lagging.files.data.copy();
        write(lagging);
        Mistakes.replaceData(lagging, backup);
        cluster.hosts().forEach(SimHost::restart);
        awaitHealthy(cluster);
        lagging.isIsolated = true;
        write(cluster.host(1));
        await("the partition", () -> !lagging.isServing());

        cluster.host(2).isIsolated = true;
        Mistakes.empty(cluster.host(2));
        world.passUntil(20 * SECOND, lagging::isServing);
        cluster.hosts().forEach(host -> host.isIsolated = false);

        awaitHealthy(cluster);
    }

    /** A voter returns to a disk that it has replaced. No leader can tell it so, because the election needs its vote. */
    void replacedDiskInAnElection() {
        Deployment cluster = running("a", 3);
        SimHost restored = cluster.host(3);
        SimDirectory replaced = restored.files.data.copy();
        Mistakes.empty(restored);
        awaitHealthy(cluster);

        cluster.host(2).stop(CrashStyle.KEPT);
        // As a candidate, the restored voter would learn of its later disk from a promise.
        cluster.host(1).loses =
                message -> message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.PreVote;
        cluster.host(1).restart();
        Mistakes.replaceData(restored, replaced);

        await("the refusal of the replaced disk", () -> restored.refusal != null);
    }

    /** The journal volume is restored to the time before the server joined. The snapshot on the other volume names that disk as a voter. */
    void journalFromBeforeTheJoin() {
        Deployment cluster = world.deploy("a", 3);
        bootstrap(cluster.host(1), cluster.host(2));
        SimHost added = cluster.host(3);
        added.isIsolated = true;
        added.start();
        world.pass(2 * SECOND);
        SimDirectory early = added.files.data.copy();
        added.isIsolated = false;
        changeMembers(cluster.host(1), cluster.lines());
        awaitHealthy(cluster);
        log.clear();
        Objects.requireNonNull(added.run).server.input(PaxosReplica::onSnapshotWanted);
        await("the snapshot", () -> hasLogged(added, "saved a snapshot"));

        added.isIsolated = true;
        Mistakes.replaceData(added, added.files.data.withJournalOf(early));

        await("the start", () -> added.replica() != null);
        forbid("a server votes without its promises", () -> node(added).isVoting());
        added.isIsolated = false;
        followAdvice(cluster);
    }

    /** A starting server has learnt the slot that it must reach. The others are then rolled back, and no client writes any more. */
    void rollbackDuringACatchUp() {
        Deployment cluster = running("a", 3);
        SimHost late = cluster.host(3);
        late.stop(CrashStyle.KEPT);
        write(cluster.host(1));
        SimDirectory first = cluster.host(1).files.data.copy();
        SimDirectory second = cluster.host(2).files.data.copy();
        for (int i = 0; i < 60; i++) {
            write(cluster.host(1));
        }
        world.pass(10 * SECOND);
        late.stallsSnapshots = true;
        late.start();
        world.pass(3 * SECOND);
        require(late.status().state() == State.CATCHING_UP, "the late server needs no snapshot");

        Mistakes.replaceData(cluster.host(1), first);
        Mistakes.replaceData(cluster.host(2), second);
        late.stallsSnapshots = false;

        await("the end of the catch-up", late::isServing);
    }

    /** The survivor of a recovery elects itself at once, and does so again from a snapshot of its first files. */
    void timelineRestoredToItsFirstFiles() {
        Deployment cluster = running("a", 2);
        SimHost survivor = cluster.host(1);
        cluster.host(2).stop(CrashStyle.KEPT);
        recover(survivor);
        SimDirectory firstFiles = survivor.files.data.copy();
        Ballot first = awaitElection(survivor);

        Mistakes.replaceData(survivor, firstFiles);

        require(!awaitElection(survivor).equals(first), "two leaders have the same ballot");
    }

    private Ballot awaitElection(SimHost host) {
        host.leaderBallot = Ballot.ZERO;
        awaitMoment("the election", () -> !host.leaderBallot.equals(Ballot.ZERO));
        return host.leaderBallot;
    }

    /** Two removed servers are restored, and form a quorum. A stray copy of their leader holds its number at the newer side. */
    void strayServerInASplitBrain() {
        Deployment cluster = running("a", 3);
        SimHost newer = cluster.host(1);
        List<SimHost> stale = cluster.hosts().subList(1, 3);
        List<SimDirectory> backups =
                stale.stream().map(host -> host.files.data.copy()).toList();
        changeMembers(newer, linesOf(newer));
        stale.forEach(host -> host.isIsolated = true);
        stale.forEach(host -> Mistakes.replaceData(host, backups.get(stale.indexOf(host))));
        cluster.hosts().forEach(this::write);
        world.pass(30 * SECOND);
        SimHost follower = followers(stale).get(0);
        SimHost leader = stale.get(1 - stale.indexOf(follower));
        // Otherwise the follower would meet the newer side, and tell its leader.
        follower.staleNames.put(newer.name, world.newAddress());
        newer.staleNames.put(follower.name, world.newAddress());
        Deployment other = world.deploy("b", 3);
        SimHost stray = other.host(leader.number.value());
        stray.files.lines = linesOf(newer, other.host(2), other.host(3));
        Mistakes.replaceData(stray, leader.files.data.copy());
        await("the stray server", () -> stray.status().state() == State.DIVERGED);

        stale.forEach(host -> host.isIsolated = false);

        await("the stop of the stale side", () -> stale.stream().noneMatch(SimHost::isServing));
    }
}
