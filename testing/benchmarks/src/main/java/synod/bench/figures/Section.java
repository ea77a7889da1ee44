package synod.bench.figures;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A group of figures with one method, in the order of a run. Those of the README and the chart come first. */
enum Section {
    SPEED(FigureTables.README_ROUNDS, 125),
    FAULTS(FigureTables.README_ROUNDS, 95),
    CAPACITY(FigureTables.README_ROUNDS, 55),
    DISTANCE(FigureTables.README_ROUNDS, 95),
    EVERYDAY(2, 350),
    QUOTA(1, 360),
    LAGGARD(3, 30),
    DURABILITY(1, 225),
    IDLE(1, 125),
    HISTORY(1, 90),
    SIZES(FigureTables.README_ROUNDS, 120),
    /** Each step has another size. */
    MILLIONS(Measurements.LARGE_TREES.size(), 600),
    /** Each step has another heap. */
    OVERWRITE(Measurements.LARGE_HEAPS_MIB.size(), 150);

    /** The number of parts that are saved separately. A part is one round, unless the rounds share their servers. */
    final int steps;

    /** The usual time of a step on two cores. */
    final int seconds;

    Section(int steps, int seconds) {
        this.steps = steps;
        this.seconds = seconds;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the sections with these names, or all sections if there is no name.
     *
     * @throws IllegalArgumentException if a name is unknown
     */
    static List<Section> named(List<String> ids) {
        List<String> known = Arrays.stream(values()).map(Section::id).toList();
        for (String id : ids) {
            if (!known.contains(id)) {
                throw new IllegalArgumentException("no section \"" + id + "\"; there are " + String.join(", ", known));
            }
        }
        return Arrays.stream(values())
                .filter(section -> ids.isEmpty() || ids.contains(section.id()))
                .toList();
    }
}
