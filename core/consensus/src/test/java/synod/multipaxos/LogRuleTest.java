package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that each rule has its own id, a source, and a test with its name. */
class LogRuleTest {
    @Test
    void everyRuleHasATestNamedAfterIt() {
        List<String> tests = new ArrayList<>();
        for (Method method : MultiPaxosRulesTest.class.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Test.class)) {
                tests.add(method.getName().toLowerCase(Locale.ROOT));
            }
        }
        for (LogRule rule : LogRule.values()) {
            assertThat(tests).contains(rule.name().replace("_", "").toLowerCase(Locale.ROOT));
        }
    }

    @Test
    void idsAreUniqueAndSourcesGiven() {
        TreeSet<String> ids = new TreeSet<>();
        for (LogRule rule : LogRule.values()) {
            assertThat(ids.add(rule.id())).isTrue();
            assertThat(rule.sentence()).endsWith(".");
            assertThat(rule.source()).isNotBlank();
        }
    }
}
