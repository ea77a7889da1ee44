package synod.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.kernel.NodeId;
import synod.server.state.PeerLog.Condition;

/** Shows a member in one condition after the other, once a second. */
final class PeerLogTest {
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("peers");
    private final PeerLog log = new PeerLog(NodeId.of(1));
    private long seconds;

    @BeforeEach
    void listen() {
        events.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(events);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(events);
        logger.setLevel(null);
    }

    private void show(Condition condition, int duration) {
        for (int i = 0; i < duration; i++) {
            log.onConditions(Map.of(NodeId.of(2), condition), TimeUnit.SECONDS.toNanos(seconds++));
        }
    }

    private List<String> lines() {
        return events.list.stream()
                .map(event ->
                        event.getLevel() + " " + event.getFormattedMessage().replaceFirst("\\. .*", ""))
                .toList();
    }

    @Test
    void eachChangeHasOneLine() {
        show(Condition.HEALTHY, 10);
        show(Condition.UNREACHABLE, 30);
        show(Condition.RECOVERING, 5);
        show(Condition.HEALTHY, 100);

        assertThat(lines())
                .containsExactly(
                        "WARN server 2 is unreachable",
                        "INFO server 2 is connected, but does not vote until it has caught up",
                        "INFO server 2 is healthy again, after 35.0 s");
    }

    @Test
    void startsPausesAndBurstsHaveNone() {
        show(Condition.UNREACHABLE, 4);
        show(Condition.HEALTHY, 10);
        show(Condition.UNREACHABLE, 1);
        show(Condition.LAGGING, 9);
        show(Condition.HEALTHY, 10);

        assertThat(lines()).isEmpty();
    }

    @Test
    void memberThatIsDownAtTheStartHasOne() {
        show(Condition.UNREACHABLE, 60);

        assertThat(lines()).containsExactly("WARN server 2 is unreachable");
    }
}
