package synod.sim.world.identity;

import java.util.List;
import synod.sim.disk.CrashStyle;

/** The runs of {@code sim identity} with a mirror: lost quorums, recoveries and a promotion in any order. */
final class SiteErrors {
    private enum Step {
        WRITE,
        CUT,
        CRASH,
        LOSE_SOURCE,
        LOSE_MIRROR,
        PROMOTE,
        RECOVER
    }

    private final IdentityWorld world;
    private final TwoSites sites;

    private SiteErrors(IdentityWorld world) {
        this.world = world;
        this.sites = new TwoSites(world, 3, world.pick(List.of(1, 3)));
    }

    static void play(IdentityWorld world) {
        SiteErrors errors = new SiteErrors(world);
        world.waivesMirrors = world.random.nextInt(4) == 0;
        for (int left = world.random.nextInt(2, 7); left > 0; left--) {
            errors.take(world.pick(List.of(Step.values())));
            world.hosts.stream().filter(SimHost::isServing).forEach(world.checker::write);
            world.pass(world.random.nextLong(3 * IdentityWorld.SECOND));
        }
        errors.sites.settle();
    }

    private void take(Step step) {
        world.trace("OPERATOR " + step);
        switch (step) {
            case WRITE -> world.pass(IdentityWorld.SECOND);
            case CUT -> world.areSitesCut = !world.areSitesCut;
            case CRASH -> world.pick(world.hosts).crash(world.pick(List.of(CrashStyle.values())));
            case LOSE_SOURCE -> loseQuorum(sites.source, world.random.nextBoolean());
            case LOSE_MIRROR -> loseQuorum(sites.mirror, false);
            case PROMOTE -> promote();
            case RECOVER -> Remedies.apply(world, List.of(sites.source, sites.mirror));
        }
    }

    private void loseQuorum(Deployment site, boolean isSurvivorBehind) {
        if (site.hosts().size() > 1) {
            Remedies.apply(world, List.of(site));
            sites.loseQuorum(site, isSurvivorBehind);
        }
    }

    private void promote() {
        if (!sites.isPromoted()) {
            Remedies.apply(world, List.of(sites.mirror));
            sites.promote();
        }
    }
}
