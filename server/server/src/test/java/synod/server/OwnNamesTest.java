package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.kernel.HostPort;
import synod.server.config.ServerConfiguration;

final class OwnNamesTest {
    private static final HostPort EARLY = new HostPort("zoo-0.example", 2888);
    private static final HostPort THERE = new HostPort("127.0.0.1", 2181);

    private final Logger logger = (Logger) LoggerFactory.getLogger("synod");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void waitsForMissingNameAndLogsIt() {
        List<String> pauses = new ArrayList<>();
        OwnNames.await(
                List.of(THERE, EARLY),
                address -> address.equals(THERE) || pauses.size() == 100,
                () -> pauses.add("one"));
        assertThat(pauses).hasSize(100);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .satisfiesExactly(
                        first -> assertThat(first)
                                .startsWith("waiting for the name zoo-0.example: this server listens there"),
                        reminder -> assertThat(reminder).startsWith("waiting for the name zoo-0.example"),
                        end -> assertThat(end).isEqualTo("the name zoo-0.example exists now: starting"));
    }

    @Test
    void logsNothingIfAllNamesExist() {
        OwnNames.await(List.of(THERE, EARLY), address -> true, () -> {
            throw new AssertionError("there is nothing to wait for");
        });
        assertThat(lines.list).isEmpty();
    }

    @Test
    void returnsTheNamesOnWhichTheServerListens() {
        ServerConfiguration read = Features.ALL.parser().parse("""
                dataDir=/d
                server.0=zoo-0.example:2888:3888;zoo-0.example:2181
                server.1=zoo-1.example:2888:3888;zoo-1.example:2181
                """, "zoo.cfg", new TreeMap<>(), folder -> "0");
        assertThat(OwnNames.of(read)).containsExactly(EARLY, new HostPort("zoo-0.example", 2181));
    }
}
