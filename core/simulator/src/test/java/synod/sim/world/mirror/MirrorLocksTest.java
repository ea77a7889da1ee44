package synod.sim.world.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.sim.world.mirror.SitePair.WHOLE;
import static synod.sim.world.mirror.SitePair.part;
import static synod.sim.world.mirror.Sites.MILLISECOND;
import static synod.sim.world.mirror.Sites.SECOND;

import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.service.locks.state.CellDelay;
import synod.service.locks.state.LockStatus;
import synod.service.mirror.state.MirrorPhase;
import synod.service.mirror.state.ShippingCommand;
import synod.service.mirror.state.SourceFence;
import synod.service.mirror.tasks.MirrorMessage;
import synod.service.mirror.tasks.MirrorTasks;
import synod.sim.world.locks.LockProcess;
import synod.sim.world.mirror.ScriptedLockClient.Grant;

/** Each way in which a site stops or starts to grant named locks. */
@Tag("full")
final class MirrorLocksTest {
    private static final String LOCK = "/lock";
    private static final int DELAY_MILLIS = 5_000;

    private final SitePair pair = new SitePair(1, 1);

    private int delayAt(Site site) {
        return site.leader().status().lockDelayMillis();
    }

    /** Asserts that a client gets the lock only after some time from now. */
    private Grant grantedAfter(Site site, int millis) {
        long end = pair.sites.now() + millis * MILLISECOND;
        ScriptedLockClient next = new ScriptedLockClient(site);
        next.ask(LOCK, 0);
        pair.sites.run(end - pair.sites.now() - 100 * MILLISECOND);
        assertThat(next.reply).isNull();
        return next.awaitGrant();
    }

    private static void assertOrder(Grant old, Grant next) {
        assertThat(old.sequencer().isOlderThan(next.sequencer())).isTrue();
        assertThat(next.fence()).isOdd().isGreaterThan(old.fence());
    }

    @Test
    void switchEndsHoldsAndWaitsAndSuccessorWaitsForLeaseAndLockDelay() {
        pair.follow(WHOLE);
        ScriptedLockClient holder = new ScriptedLockClient(pair.source);
        ScriptedLockClient waiter = new ScriptedLockClient(pair.source);
        Grant old = holder.acquire(LOCK, DELAY_MILLIS);
        waiter.ask(LOCK, 0);
        pair.sites.run(SECOND);
        pair.promote();

        assertThat(delayAt(pair.mirror)).isEqualTo(LockProcess.LEASE_MILLIS + DELAY_MILLIS);
        assertOrder(old, grantedAfter(pair.mirror, LockProcess.LEASE_MILLIS + DELAY_MILLIS));
        assertThat(holder.hasLostSession()).isTrue();
        assertThat(waiter.hasLostSession()).isTrue();
        assertThat(waiter.reply).isNull();
    }

    @Test
    void switchWithoutClientsNeedsNoDelay() {
        pair.follow(WHOLE).promote();
        assertThat(delayAt(pair.mirror)).isZero();
    }

    /** Such a source runs at feature level 1, and its holders continue. */
    @Test
    void sourceThatReportsNothingCausesLongestDelay() {
        pair.sites.line.tap = (from, to, message) -> message instanceof MirrorMessage.Fenced fenced
                ? new MirrorMessage.Fenced(fenced.attempt(), fenced.state(), fenced.zxid(), "some text").encode()
                : message.encode();
        pair.follow(WHOLE).promote();
        assertThat(delayAt(pair.mirror)).isEqualTo(CellDelay.MAX_MILLIS);
    }

    @Test
    void cachedFileIsNotOlderThanWriteAtSuccessor() {
        pair.follow(WHOLE);
        ScriptedLockClient reader = new ScriptedLockClient(pair.source);
        reader.process.stop(10 * SECOND);
        pair.promote();

        ScriptedLockClient writer = new ScriptedLockClient(pair.mirror);
        writer.create("/leader", "west");
        assertThat(writer.awaitReply().status()).isEqualTo(LockStatus.OK);
        assertThat(reader.process.isSafe()).isFalse();
        assertThat(new ScriptedLockClient(pair.source).read("/leader").status()).isEqualTo(LockStatus.READ_ONLY);
    }

    /** The mirror has an old node for the lock, and has never seen its fence. */
    @Test
    void promotionWaitsForLongestLeaseAndRaisesTokenAndFence() {
        ScriptedLockClient early = new ScriptedLockClient(pair.mirror);
        early.create(LOCK, "");
        early.awaitReply();
        pair.follow(WHOLE).cut();
        Grant old = new ScriptedLockClient(pair.source).acquire(LOCK, 0);
        pair.promoteWithLoss();

        assertOrder(old, grantedAfter(pair.mirror, CellDelay.MAX_MILLIS));
    }

    @Test
    void lateFenceEndsHoldsAtOldSourceAndDelaysGrantsAgain() {
        pair.follow(WHOLE).cut();
        ScriptedLockClient holder = new ScriptedLockClient(pair.source);
        holder.acquire(LOCK, DELAY_MILLIS);
        pair.promoteWithLoss();
        pair.sites.run(125 * SECOND);
        assertThat(delayAt(pair.mirror)).isZero();
        pair.heal();
        pair.awaitPhase(MirrorPhase.FINISHED);

        grantedAfter(pair.mirror, LockProcess.LEASE_MILLIS + DELAY_MILLIS);
        assertThat(holder.hasLostSession()).isTrue();
    }

    @Test
    void restartBeginsDelayAgain() {
        pair.follow(WHOLE);
        new ScriptedLockClient(pair.source).acquire(LOCK, DELAY_MILLIS);
        pair.promote();
        pair.sites.run(5 * SECOND);
        pair.mirror.leader().node.crashHere();

        assertThat(delayAt(pair.mirror)).isEqualTo(LockProcess.LEASE_MILLIS + DELAY_MILLIS);
        grantedAfter(pair.mirror, LockProcess.LEASE_MILLIS + DELAY_MILLIS);
    }

    @Test
    void fenceOfOperatorEndsHoldsAndItsEndWaitsForUnknownSuccessor() {
        ScriptedLockClient holder = new ScriptedLockClient(pair.source);
        Grant old = holder.acquire(LOCK, 0);
        assertThat(pair.source.operate(MirrorTasks::fence)).isEmpty();
        pair.sites.await("the holder is told", () -> holder.hasLostSession());
        pair.source.submit(new ShippingCommand.Unfence());

        assertOrder(old, grantedAfter(pair.source, CellDelay.MAX_MILLIS));
    }

    @Test
    void newMirrorEndsHoldsAndItsRemovalWaitsForSource() {
        ScriptedLockClient holder = new ScriptedLockClient(pair.mirror);
        holder.acquire(LOCK, 0);
        pair.follow(WHOLE);
        pair.sites.await("the holder is told", () -> holder.hasLostSession());
        pair.mirror.submit(new ShippingCommand.Remove(pair.source.name));

        assertThat(delayAt(pair.mirror)).isEqualTo(CellDelay.MAX_MILLIS);
    }

    @Test
    void pauseWithoutFenceKeepsHolds() {
        ScriptedLockClient holder = new ScriptedLockClient(pair.source);
        holder.acquire(LOCK, 0);
        pair.source.submit(new ShippingCommand.Fence("b", 1, WHOLE, SourceFence.Step.PAUSE));
        pair.sites.await(
                "the pause ends",
                () -> !Objects.requireNonNull(pair.source.newest()).state().isReadOnly());

        assertThat(holder.hasLostSession()).isFalse();
        assertThat(delayAt(pair.source)).isZero();
    }

    @Test
    void switchOfSubtreeLeavesLocksOfBothSites() {
        pair.create("/app");
        pair.follow(part("/app"));
        ScriptedLockClient east = new ScriptedLockClient(pair.source);
        ScriptedLockClient west = new ScriptedLockClient(pair.mirror);
        pair.promote();
        pair.sites.run(SECOND);

        assertThat(east.hasLostSession()).isFalse();
        assertThat(west.hasLostSession()).isFalse();
        assertThat(delayAt(pair.mirror)).isZero();
    }
}
