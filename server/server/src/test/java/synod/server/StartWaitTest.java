package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.server.process.OutageException;

final class StartWaitTest implements StartWait.Display {
    private final Logger logger = (Logger) LoggerFactory.getLogger("synod");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final List<String> shown = new ArrayList<>();
    private int seconds;
    private int checks;
    private final StartWait wait = new StartWait(this, more -> seconds += more);

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(lines);
        logger.setLevel(null);
        logger.setAdditive(true);
    }

    @Override
    public void show(OutageException outage) {
        shown.add(outage.getMessage());
    }

    @Override
    public void clear() {
        shown.add("");
    }

    private @Nullable OutageException outage(int untilSeconds, boolean isDoubtful) {
        checks++;
        return seconds >= untilSeconds
                ? null
                : new OutageException(
                        "the name a",
                        seconds < 10 ? "missing" : "foreign",
                        isDoubtful,
                        () -> outage(untilSeconds, isDoubtful));
    }

    private String start(int untilSeconds, boolean isDoubtful) throws IOException {
        return wait.run(() -> {
            OutageException outage = outage(untilSeconds, isDoubtful);
            if (outage != null) {
                throw new IOException("cannot listen", outage);
            }
            return "started";
        });
    }

    @Test
    void logsEachNewReasonAndAReminderEveryMinute() throws IOException {
        assertThat(start(100, false)).isEqualTo("started");

        assertThat(seconds).isEqualTo(100);
        assertThat(shown).containsExactly("missing", "foreign", "foreign", "");
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "waiting for the name a: missing",
                        "waiting for the name a: foreign",
                        "waiting for the name a: foreign",
                        "the wait for the name a has ended: starting");
    }

    @Test
    @Tag("full")
    void waitsForAnOutageWithoutALimit() throws IOException {
        assertThat(start(86_400, false)).isEqualTo("started");
    }

    @Test
    void showsNothingWithoutAnOutage() throws IOException {
        start(0, false);

        assertThat(seconds).isZero();
        assertThat(shown).isEmpty();
        assertThat(lines.list).isEmpty();
    }

    @Test
    void anotherFailureEndsTheStartAtOnce() {
        IOException failure = new IOException("in use");

        assertThatThrownBy(() -> wait.run(() -> {
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(seconds).isZero();
    }

    @Test
    void aLikelyMistakeCanPassToo() throws IOException {
        assertThat(start(100, true)).isEqualTo("started");
    }

    @Test
    void aLikelyMistakeEndsTheStartAfterAFewAttempts() {
        assertThatThrownBy(() -> start(86_400, true)).hasMessage("cannot listen");

        assertThat(seconds).isEqualTo(300);
        assertThat(checks).isEqualTo(12);
        assertThat(shown).endsWith("");
    }
}
