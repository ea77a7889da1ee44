package synod.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The number of connections that one turn accepts from a crowd. */
final class AcceptPaceTest {
    private long now;

    @ParameterizedTest
    @CsvSource({
        "short turns of a new process, 1000, 250, 4",
        "short turns of a warm process, 1000, 20, 50",
        "long turns, 160000, 20, 250",
        "a long pause, 60000000, 250, 40",
        "a fast machine, 60000000, 1, 512"
    })
    void itFollowsTheCostOfAnAcceptAndTheLengthOfTheTurns(String when, long turnMicros, long costMicros, int expected) {
        RecvByteBufAllocator.ExtendedHandle handle = new AcceptPace(() -> now).newHandle();
        now += turnMicros * 1_000;

        handle.reset(new EmbeddedChannel().config());
        int accepted = 0;
        do {
            handle.incMessagesRead(1);
            accepted++;
            now += costMicros * 1_000;
        } while (handle.continueReading(() -> true));

        assertThat(accepted).as(when).isEqualTo(expected);
    }
}
