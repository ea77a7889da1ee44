package synod.sim.world.identity;

import java.util.List;
import synod.replica.members.MemberPolicy;

/** Scripts in which a source or its mirror is recovered. {@link TwoSites} checks the writers and the zxids. */
final class MirrorSiteScripts extends IdentityScript {
    MirrorSiteScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    private void requireWaiting(TwoSites sites) {
        world.pass(30 * SECOND);
        require(
                sites.source.hosts().stream()
                        .noneMatch(host ->
                                node(host).mirrors().state().awaitedMirrors().isEmpty()),
                "the source has not waited for its mirror");
    }

    /** The source loses two disks, and its mirror is promoted. Then the source is recovered, as its log advises. */
    void sourceRecoveredAfterAPromotion() {
        TwoSites sites = new TwoSites(world, 3, 3);
        sites.loseQuorum(sites.source, false);
        sites.promote();
        write(sites.mirror.host(1));
        Remedies.apply(world, List.of(sites.source));
        requireWaiting(sites);
        sites.settle();
    }

    /** The admin wrongly waives the wait, so clients see the zxids of the recovery. */
    void waivedSourceMeetsItsPromotedMirror() {
        TwoSites sites = new TwoSites(world, 3, 1);
        sites.loseQuorum(sites.source, false);
        sites.promote();
        world.waivesMirrors = true;
        Remedies.apply(world, List.of(sites.source));
        write(sites.source.host(1));
        sites.settle();
    }

    /** The mirror was not promoted, and has writes that the survivor lacks. The source needs a second recovery while it waits. */
    void mirrorIsAheadOfTheRecoveredSource() {
        TwoSites sites = new TwoSites(world, 3, 1);
        sites.loseQuorum(sites.source, true);
        world.areSitesCut = true;
        Remedies.apply(world, List.of(sites.source));
        sites.loseQuorum(sites.source, false);
        Remedies.apply(world, List.of(sites.source));
        requireWaiting(sites);
        world.areSitesCut = false;
        write(sites.source.host(1));
        sites.settle();
    }

    /** The source refuses its mirror for such a branch, and loses its quorum again. Then the mirror is promoted. */
    void refusedMirrorIsPromoted() {
        TwoSites sites = new TwoSites(world, 3, 1);
        sites.loseQuorum(sites.source, true);
        Remedies.apply(world, List.of(sites.source));
        write(sites.source.host(1));
        sites.loseQuorum(sites.source, false);
        sites.promote();
        Remedies.apply(world, List.of(sites.source));
        requireWaiting(sites);
        sites.settle();
    }

    /** A whole mirror is recovered, and continues with the zxids of its source. */
    void mirrorIsRecovered() {
        TwoSites sites = new TwoSites(world, 3, 3);
        sites.loseQuorum(sites.mirror, false);
        world.areSitesCut = true;
        Remedies.apply(world, List.of(sites.mirror));
        write(sites.source.host(1));
        sites.settle();
    }
}
