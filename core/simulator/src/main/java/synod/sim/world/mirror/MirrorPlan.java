package synod.sim.world.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.service.mirror.state.PathFilter;

/**
 * The mirror of one run, and the aim of its operator.
 *
 * @param under the path of a part at the mirror
 * @param hasChain true if a third site mirrors the mirror
 * @param isShared true if other workloads have clients at the source. Their checks need every answered write, and every session
 */
record MirrorPlan(
        PathFilter filter,
        String under,
        int delayMillis,
        boolean isSemiSync,
        boolean hasChain,
        Promotion promotion,
        boolean isShared) {

    /** The way in which the mirror gets the writes. */
    enum Promotion {
        NONE,
        PLANNED,
        WITH_LOSS
    }

    static MirrorPlan draw(SplittableRandom random, boolean isShared) {
        int aim = random.nextInt(6);
        Promotion promotion = aim < 2 ? Promotion.NONE : aim < 5 ? Promotion.PLANNED : Promotion.WITH_LOSS;
        boolean isWhole = random.nextInt(3) > 0;
        boolean hasSessions = random.nextInt(4) > 0 || (isShared && promotion == Promotion.PLANNED);
        int timing = random.nextInt(6);
        return new MirrorPlan(
                isWhole ? PathFilter.whole(hasSessions) : drawPart(random),
                isWhole || random.nextBoolean() ? "/" : "/far/away",
                timing == 0 ? random.nextInt(3_000) : 0,
                timing >= 4,
                random.nextInt(5) == 0,
                promotion,
                isShared);
    }

    /** Draws a filter for the paths of {@link SiteWriter}. */
    static PathFilter drawPart(SplittableRandom random) {
        List<String> includes =
                new ArrayList<>(List.of(SiteWriter.drawPath(random).substring(0, 2)));
        List<String> excludes = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            String path = SiteWriter.drawPath(random);
            if (!includes.contains(path) && !excludes.contains(path)) {
                (includes.stream().anyMatch(path::startsWith) && random.nextInt(4) > 0 ? excludes : includes).add(path);
            }
        }
        return PathFilter.part(includes, excludes, random.nextInt(4) > 0);
    }

    /** Returns true if the clients move to the mirror, and return with a second switch. After a loss, the source drops its branch. */
    boolean switchesBack() {
        return filter.isWhole() && promotion != Promotion.NONE && !separates();
    }

    /**
     * Returns true if the mirror is promoted because it cannot reach its source, and the two never meet again. The source then keeps the
     * writes, locks and decisions of the other workloads.
     */
    boolean separates() {
        return filter.isWhole() && promotion == Promotion.WITH_LOSS && isShared;
    }

    /** Returns the number of promotions at both sites together. */
    int promotions() {
        return switchesBack() ? 2 : promotion == Promotion.NONE ? 0 : 1;
    }
}
