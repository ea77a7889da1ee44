package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import synod.check.Guarantee;
import synod.check.GuaranteeChecker.Result;
import synod.check.GuaranteeChecker.Violation;

/**
 * The result of a run.
 *
 * @param log the servers, the seed and the episodes
 * @param counts the numbers of actions and errors of the clients
 */
record Verdict(List<String> log, Result result, Map<String, Integer> counts) {
    static final String WRITES = "writes";
    static final String REFUSED_RIVALS = "refused rivals";
    static final String FREED_ZNODES = "freed znodes";
    static final String CURATOR_LOCKS = "locks of Curator";
    static final String SERVICE_LOCKS = "locks of the service";

    private static final int SHOWN_PER_GUARANTEE = 10;

    /** Fails unless the clients have done their work, and the checker has judged these guarantees. */
    void assertJudged(Guarantee... guarantees) {
        assertThat(counts).as("%s", this).containsKeys(WRITES, REFUSED_RIVALS, FREED_ZNODES, CURATOR_LOCKS);
        assertThat(result.judged().keySet()).as("judged guarantees of %s", this).containsAll(List.of(guarantees));
    }

    /** Fails unless Synod has kept each guarantee. */
    void assertKept() {
        assertThat(result.violations().size()).as("violations of %s", this).isZero();
        assertThat(counts).as("%s", this).containsKey(SERVICE_LOCKS);
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>(log);
        lines.add(row("guarantee", "judged", "violations"));
        List<String> examples = new ArrayList<>();
        for (Guarantee guarantee : Guarantee.values()) {
            List<Violation> found = result.violations().stream()
                    .filter(violation -> violation.guarantee() == guarantee)
                    .toList();
            lines.add(row(guarantee, result.judged().getOrDefault(guarantee, 0), found.size()));
            found.stream().limit(SHOWN_PER_GUARANTEE).forEach(violation -> examples.add(violation.toString()));
        }
        lines.add("lost sessions: " + result.lostSessions());
        lines.add("clients: " + counts);
        lines.addAll(examples);
        return String.join("\n", lines) + "\n";
    }

    private static String row(Object guarantee, Object judged, Object violations) {
        return String.format(Locale.ROOT, "%-20s %8s %11s", guarantee, judged, violations);
    }
}
