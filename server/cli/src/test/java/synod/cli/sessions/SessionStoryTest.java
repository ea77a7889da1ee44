package synod.cli.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.cli.output.HumanText;
import synod.cli.sessions.SessionAnswers.Answer;

final class SessionStoryTest {
    private static final String GONE = "0x7: not open, as far as this server knows";
    private static final String PAUSED = "10:00:09  expired; in the minute before, this server was paused for 9.0 s";
    private static final String DROPPED = "10:00:01  the client or the network closed the connection to this server";
    private static final Answer LEADER = answer(
            "b",
            GONE,
            "10:00:09  ended by this server: no message from the client for 8001 ms (timeout 8000 ms)",
            "10:00:09  expired");

    private static Answer answer(String server, String... lines) {
        return new Answer(server, List.of(lines), null);
    }

    private static List<String> story(Answer... answers) {
        return SessionStory.lines(List.of(answers)).stream()
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    @Test
    void expiryThatAllServersReportIsShownOnce() {
        assertThat(story(
                        answer("a", GONE, "10:00:09  expired"),
                        LEADER,
                        answer("c", GONE, DROPPED, "10:00:09  expired")))
                .containsExactly(
                        "0x7: not open",
                        "TIME SERVER EVENT",
                        "10:00:01 c the client or the network closed the connection to this server",
                        "10:00:09 b ended by this server: no message from the client for 8001 ms (timeout 8000 ms)",
                        "10:00:09 all expired",
                        "Cause: no server with a part in the session has stalled. The client was frozen, has died, or could"
                                + " not reach a server.");
    }

    @Test
    void pauseOfTheServerOfTheClientIsTheCause() {
        assertThat(story(LEADER, answer("c", GONE, DROPPED, PAUSED)))
                .anyMatch(line -> line.startsWith("Cause: possibly the stall of c."));
    }

    @Test
    void missingServerIsNamedAndWeakensTheCause() {
        assertThat(story(LEADER, new Answer("c", List.of(), "no reply")))
                .contains("No answer from c: no reply")
                .anyMatch(line -> line.startsWith("Cause: no stall is known."));
    }

    @Test
    void stateComesFromTheServerThatKnowsMost() {
        String open = "0x7: open, with a timeout of 8000 ms";
        assertThat(story(
                        answer("a", GONE),
                        answer("b", open),
                        answer("c", open + "; its client is connected to this server")))
                .containsExactly(open + "; its client is connected to c");
        assertThat(story(answer("a", open), LEADER)).startsWith("0x7: not open");
    }

    @Test
    void eventsOfServersInDifferentZonesAreInOrderAndInOneZone() {
        long millis = Instant.parse("2030-01-31T23:00:01Z").toEpochMilli();
        assertThat(story(
                        answer("west", GONE, "2030-01-31 15:00:09.000 -08:00  expired"),
                        answer("east", GONE, "2030-02-01 08:00:01.000 +09:00  this server closed the connection")))
                .endsWith(
                        HumanText.time(millis, ZoneId.systemDefault()) + " east this server closed the connection",
                        HumanText.time(millis + 8_000, ZoneId.systemDefault()) + " all expired");
    }
}
