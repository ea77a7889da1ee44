package synod.lab.play;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.lab.trace.Recorder;

/** The playground cannot list the records of a sealed interface, so the texts name them. */
final class CommitMessageTextTest {
    private static void assertKnowsAll(CommitMessageText<?> text, Class<?> messages) {
        assertThat(messages.getPermittedSubclasses())
                .allSatisfy(type ->
                        assertThat(text.kindsNamed(type.getSimpleName())).isNotEmpty());
    }

    @Test
    void scenariosCanNameEachMessage() {
        assertKnowsAll(TwoPhaseText.create(), synod.commit.twophase.Message.class);
        assertKnowsAll(ThreePhaseText.create(), synod.commit.threephase.Message.class);
        assertKnowsAll(PaxosCommitText.create(new Recorder(List.of("a"))), synod.commit.paxos.Message.class);
    }
}
