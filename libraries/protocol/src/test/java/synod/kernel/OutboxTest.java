package synod.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutboxTest {
    private final List<String> sent = new ArrayList<>();
    private final Outbox outbox = new Outbox(10);

    @Test
    void sendsAtOnceWhatRestsOnDurableRecordsOnly() {
        outbox.performAfter(10, send("a"));
        assertThat(sent).containsExactly("a");
    }

    @Test
    void holdsBackWhatRestsOnRecordsInFlight() {
        outbox.performAfter(11, send("a"));
        outbox.performAfter(12, send("b"));
        outbox.performAfter(12, send("c"));
        assertThat(sent).isEmpty();
        outbox.onDurable(11);
        assertThat(sent).containsExactly("a");
        outbox.onDurable(20);
        assertThat(sent).containsExactly("a", "b", "c");
        assertThat(outbox.size()).isZero();
    }

    @Test
    void aLateWordOfAnEarlierPositionTakesNothingBack() {
        outbox.onDurable(20);
        outbox.onDurable(15);
        outbox.performAfter(18, send("a"));
        assertThat(sent).containsExactly("a");
    }

    @Test
    void heldEffectWaitsAlthoughItsRecordsAreDurable() {
        outbox.hold(10, send("a"));
        assertThat(sent).isEmpty();
        outbox.onDurable(10);
        assertThat(sent).containsExactly("a");
    }

    @Test
    void refusesPositionsThatGoBack() {
        outbox.hold(12, send("a"));
        assertThatThrownBy(() -> outbox.hold(11, send("b"))).isInstanceOf(InvariantViolationException.class);
    }

    private Runnable send(String message) {
        return () -> sent.add(message);
    }
}
