package synod.sim.world.all;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Makes a failing run smaller. Each step changes the order of later events, so it stays only if the run still fails. */
public final class Shrinker {
    private Shrinker() {}

    /** Returns a failing shape from which no single step leads to another one. */
    public static WorldShape shrink(WorldShape failing, Predicate<WorldShape> fails) {
        WorldShape smallest = failing;
        WorldShape before;
        do {
            before = smallest;
            for (UnaryOperator<WorldShape> step : steps(before)) {
                WorldShape smaller = step.apply(smallest);
                if (!smaller.equals(smallest) && fails.test(smaller)) {
                    smallest = smaller;
                }
            }
        } while (!smallest.equals(before));
        return smallest;
    }

    private static List<UnaryOperator<WorldShape>> steps(WorldShape from) {
        List<UnaryOperator<WorldShape>> steps = new ArrayList<>();
        from.parts().forEach(part -> steps.add(shape -> shape.without(List.of(part))));
        steps.add(shape -> shape.withSeconds(Math.max(1, shape.seconds() / 2)));
        steps.add(shape -> shape.withSeconds(Math.max(1, shape.seconds() - 1)));
        steps.add(shape -> shape.withClients(Math.max(1, shape.clients() / 2)));
        steps.add(shape -> shape.withClients(Math.max(1, shape.clients() - 1)));
        return steps;
    }
}
