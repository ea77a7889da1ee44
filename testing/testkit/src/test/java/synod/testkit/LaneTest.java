package synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LaneTest {
    private static final long MILLI = 1_000_000;

    private final Lane lane = new Lane(new Random(1));

    @Test
    void bytesTakeHalfOfTheRoundTripAndDoNotWaitForEachOther() {
        lane.change(LinkQuality.roundTrip(220));
        assertThat(lane.send(0, 1_000_000)).isEqualTo(new Lane.Passage(0, 110 * MILLI));
        assertThat(lane.send(MILLI, 1_000_000)).isEqualTo(new Lane.Passage(MILLI, 111 * MILLI));
    }

    @Test
    void bytesQueueForTheBandwidthAndAnIdleLinkSavesNothing() {
        lane.change(new LinkQuality(30, 0, 10_000_000));
        assertThat(lane.send(0, 125_000)).isEqualTo(new Lane.Passage(100 * MILLI, 115 * MILLI));
        assertThat(lane.send(0, 125_000)).isEqualTo(new Lane.Passage(200 * MILLI, 215 * MILLI));
        assertThat(lane.send(5_000 * MILLI, 125_000).sentNanos()).isEqualTo(5_100 * MILLI);
    }

    @Test
    void jitterFillsItsRange() {
        lane.change(new LinkQuality(20, 280, 0));
        var delays = LongStream.range(0, 1_000)
                .map(second -> second * 1_000 * MILLI)
                .map(now -> lane.send(now, 1).arrivalNanos() - now)
                .summaryStatistics();
        assertThat(delays.getMin()).isBetween(10 * MILLI, 15 * MILLI);
        assertThat(delays.getMax()).isBetween(145 * MILLI, 150 * MILLI);
    }

    @Test
    void bytesDoNotOvertakeWhenTheLinkGetsFaster() {
        lane.change(LinkQuality.roundTrip(200));
        long first = lane.send(0, 1).arrivalNanos();
        lane.change(LinkQuality.LOCAL);
        assertThat(lane.send(MILLI, 1).arrivalNanos()).isEqualTo(first);
    }
}
