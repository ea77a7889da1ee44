package synod.verbs.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.lab.play.PlayableProtocol;

class DemoProtocolTest {
    @ParameterizedTest
    @CsvSource({
        "3pc, TEXTBOOK, THREE_PHASE_TEXTBOOK",
        "e3pc, E3PC, THREE_PHASE_E3PC",
        "3pc-e3pc, E3PC, THREE_PHASE_E3PC",
        "paxos-commit, PAXOS, PAXOS_COMMIT"
    })
    void theDemoAndTheLabTakeTheSameNames(String name, DemoProtocol inDemo, PlayableProtocol inLab) {
        assertThat(DemoProtocol.of(name)).isEqualTo(inDemo);
        assertThat(PlayableProtocol.of(name)).isEqualTo(inLab);
    }

    @Test
    void anUnknownProtocolLeadsToTheLab() {
        assertThatThrownBy(() -> DemoProtocol.of("zab")).hasMessageContaining("synod lab");
    }
}
