package synod.sim.world.identity;

import java.util.List;
import synod.multipaxos.Message;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.members.MemberPolicy;
import synod.replica.wire.peer.PeerMessage;
import synod.sim.disk.CrashStyle;

/** Scripts in which peers know a later start of a server. */
final class OldCopyScripts extends IdentityScript {
    private final Mistakes mistakes = new Mistakes(world);

    OldCopyScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    /** Returns a copy of the data of a server, which then restarts. */
    private SimDirectory coldCopy(Deployment cluster, SimHost host) {
        host.stop(CrashStyle.KEPT);
        SimDirectory copy = host.files.data.copy();
        host.start();
        awaitHealthy(cluster);
        return copy;
    }

    private List<SimDirectory> coldBackup(Deployment cluster) {
        return cluster.hosts().stream().map(host -> coldCopy(cluster, host)).toList();
    }

    private void restore(Deployment cluster, List<SimDirectory> copies) {
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        cluster.hosts()
                .forEach(host -> Mistakes.replaceData(
                        host, copies.get(cluster.hosts().indexOf(host)).copy()));
    }

    private void requireAllDataInPlace(Deployment cluster) {
        await("the end of the marks", () -> cluster.hosts().stream().noneMatch(host -> host.files.data.isOldCopy));
        require(
                cluster.hosts().stream().allMatch(host -> host.files.copies() == 0),
                "a server has quarantined its data");
    }

    /** A follower's virtual machine returns to a snapshot with memory, from before a reboot. */
    void followerRevertedWithMemory() {
        for (int size : List.of(2, 3, 5)) {
            Deployment cluster = running("of" + size + "-", size);
            SimHost reverted = followers(cluster.hosts()).get(0);
            NodeRun process = reverted.run;
            mistakes.revertWithMemory(reverted, 8 * SECOND);
            await("the recovery", () -> hasLogged(reverted, "votes again"));
            awaitHealthy(cluster);
            require(reverted.run == process, "the process has ended");
            require(!hasLogged(reverted, "empty directory"), "the log advises emptying a server");
            requireAllDataInPlace(cluster);
            cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        }
    }

    /** The same snapshot is restored again after the recovery, whose generation it lacks. */
    void copyRestoredTwice() {
        Deployment cluster = running("a", 3);
        SimHost restored = cluster.host(2);
        SimDirectory copy = coldCopy(cluster, restored);
        for (int i = 0; i < 2; i++) {
            Mistakes.replaceData(restored, copy.copy());
            awaitHealthy(cluster);
            requireAllDataInPlace(cluster);
        }
    }

    /** A cold backup has stopped, copied and started each server in turn. All copies are restored, twice. */
    void coldCopiesRestored() {
        for (int size : List.of(2, 3, 4, 5)) {
            Deployment cluster = running("of" + size + "-", size);
            List<SimDirectory> copies = coldBackup(cluster);
            for (int i = 0; i < 2; i++) {
                restore(cluster, copies);
                awaitHealthy(cluster);
                requireAllDataInPlace(cluster);
                requireWritesOf(copies.get(size - 1), cluster);
            }
            require(
                    size == 2 || hasLogged(cluster.host(1), "Writes that are newer than all copies are lost"),
                    "no warning");
            cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        }
    }

    private void requireWritesOf(SimDirectory newest, Deployment cluster) {
        require(
                newest.shown.stream().allMatch(cluster.host(1).files.data.shown::get),
                "the ensemble lacks writes of the newest copy");
    }

    /** The newest copy reveals the two others, but its promise does not arrive. */
    void newestCopyMissesTheElection() {
        Deployment cluster = running("a", 3);
        List<SimDirectory> copies = coldBackup(cluster);
        List<SimHost> old = cluster.hosts().subList(0, 2);
        old.forEach(host -> host.loses = message -> message instanceof PeerMessage.Paxos paxos
                && (paxos.message() instanceof Message.Promise promise
                        ? !promise.isOldCopy()
                        : paxos.message() instanceof Message.PreVote));
        old.get(1).loses =
                old.get(1).loses.and(message -> !(((PeerMessage.Paxos) message).message() instanceof Message.PreVote));
        cluster.host(3).loses = message ->
                message instanceof PeerMessage.Paxos paxos && paxos.message() instanceof Message.PreVoteReply;
        restore(cluster, copies);
        forbid(
                "old copies have elected a leader by themselves",
                () -> old.stream().anyMatch(SimHost::isServing));

        cluster.host(3).stop(CrashStyle.KEPT);
        cluster.hosts().forEach(host -> host.loses = message -> false);
        old.forEach(SimHost::restart);
        forbid("old copies have voted after a restart", () -> old.stream().anyMatch(SimHost::isServing));
        require(old.get(0).status().state() == State.NO_QUORUM, "the old copies do not ask for the missing voter");
        cluster.host(3).start();
        awaitHealthy(cluster);
        requireWritesOf(copies.get(2), cluster);
    }

    /** The first copy begins a recovery while the second one still counts as intact, and restarts before the election. */
    void oldCopyRestartsAfterAFutileRecovery() {
        Deployment cluster = running("a", 3);
        List<SimDirectory> copies = coldBackup(cluster);
        SimHost first = cluster.host(1);
        restore(cluster, copies);
        cluster.host(3).stop(CrashStyle.KEPT);
        world.pass(2 * SECOND);
        cluster.host(3).start();
        awaitMoment(
                "the new generation",
                () -> node(first).log().identity().generations().of(first.number) > 0);
        world.pass(SECOND / 20);
        first.restart();
        awaitHealthy(cluster);
    }

    /** Only the leader and the restored server had a write. The third voter lags, and knows the later start. */
    void oldCopyMeetsALaggingVoter() {
        Deployment cluster = running("a", 3);
        SimHost restored = cluster.host(2);
        SimHost lagging = cluster.host(3);
        SimDirectory copy = coldCopy(cluster, restored);
        lagging.stop(CrashStyle.KEPT);
        write(restored);
        cluster.host(1).stop(CrashStyle.KEPT);
        Mistakes.replaceData(restored, copy);
        lagging.start();
        forbid("an old copy votes for what it has forgotten", lagging::isServing);
        cluster.host(1).start();
        awaitHealthy(cluster);
    }
}
