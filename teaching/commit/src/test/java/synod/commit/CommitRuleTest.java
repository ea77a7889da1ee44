package synod.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Each rule has an id of its own, a source, and a test whose name starts with the id. */
class CommitRuleTest {
    private static final List<Class<?>> TESTS = List.of(
            AllProtocolsRulesTest.class,
            TwoPhaseRulesTest.class,
            ThreePhaseRulesTest.class,
            PaxosCommitRulesTest.class,
            OutcomePruningRulesTest.class);

    @Test
    void everyRuleHasATestNamedAfterIt() {
        TreeSet<String> tested = new TreeSet<>();
        for (Class<?> tests : TESTS) {
            for (Method method : tests.getDeclaredMethods()) {
                tested.add(method.getName().replaceFirst("(\\d)[A-Z].*", "$1"));
            }
        }
        for (CommitRule rule : CommitRule.values()) {
            assertThat(tested).contains(rule.id().toLowerCase(Locale.ROOT));
        }
    }

    @Test
    void idsAreUniqueAndSourcesAreGiven() {
        TreeSet<String> ids = new TreeSet<>();
        for (CommitRule rule : CommitRule.values()) {
            assertThat(ids.add(rule.id())).isTrue();
            assertThat(rule.sentence()).endsWith(".");
            assertThat(rule.source()).isNotBlank();
        }
    }
}
