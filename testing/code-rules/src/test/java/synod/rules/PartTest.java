package synod.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartTest {
    /** A renamed package, or another order of the parts, would make it a service, which may use the log. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "zookeeper.tree",
                "zookeeper.session",
                "zookeeper.watch",
                "zookeeper.access",
                "zookeeper.history",
                "zookeeper.restore",
                "locks.state",
                "outcomes.state",
                "mirror.state"
            })
    void stateMachineCannotReachTheLog(String name) {
        String state = "synod.service." + name;

        assertThat(SourceRulesTest.ROOT.resolve("core/replica/src/main/java/" + state.replace('.', '/')))
                .isDirectory();
        assertThat(Part.of(state).orElseThrow().isDeterministic()).isTrue();
        assertThat(List.of(
                        "synod.replica",
                        "synod.replica.log",
                        "synod.multipaxos",
                        "synod.zab",
                        "synod.service.zookeeper.commands"))
                .noneMatch(other -> Part.mayUse(state, other));
    }
}
