package synod.bench.figures;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A part of a section that is measured and saved as a whole.
 *
 * @param round counted from 1
 */
record Step(Section section, int round) {
    /** Returns the steps of these sections. A quick run has only the first of each. */
    static List<Step> of(List<Section> sections, boolean isQuick) {
        return sections.stream()
                .flatMap(section ->
                        IntStream.rangeClosed(1, isQuick ? 1 : section.steps).mapToObj(i -> new Step(section, i)))
                .toList();
    }

    String name() {
        return section.id() + "-" + round;
    }
}
