package synod.replica.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;

final class JournalIndexTest {
    private record Place(Ballot ballot, long position) {}

    @Test
    void namesTheHighestBallotOfEachSlotAndARangeWithItsRecord() {
        SplittableRandom random = new SplittableRandom(1);
        JournalIndex index = new JournalIndex(1_000);
        TreeMap<Long, Place> model = new TreeMap<>();
        long slot = 0;
        Ballot ballot = new Ballot(1, 1);
        for (long position = 1; position < 3_000; position++) {
            slot = random.nextInt(10) == 0 ? 1 + random.nextInt(500) : slot + 1;
            ballot = random.nextInt(20) == 0 ? new Ballot(1 + random.nextInt(9), 1) : ballot;
            index.put(slot, ballot, position, 10);
            model.merge(slot, new Place(ballot, position), (old, next) -> next.ballot.isBelow(old.ballot) ? old : next);
        }

        for (long each = 1; each <= model.lastKey() + 1; each++) {
            JournalRead read = index.read(each, Long.MAX_VALUE, 2_000, Long.MAX_VALUE);
            assertThat(read != null).isEqualTo(model.containsKey(each));
            long next = each;
            for (JournalRead.Run run : read == null ? List.<JournalRead.Run>of() : read.runs()) {
                assertThat(run.firstSlot()).isEqualTo(next);
                for (; next <= run.lastSlot(); next++) {
                    Place place = Objects.requireNonNull(model.get(next));
                    assertThat(run.ballot()).isEqualTo(place.ballot);
                    assertThat(place.position).isBetween(run.firstPosition(), run.lastPosition());
                }
            }
        }
    }

    @Test
    void aDamagedRecordHidesTheValueOfALowerBallot() {
        JournalIndex index = new JournalIndex(1_000);
        index.put(1, new Ballot(1, 1), 1, 10);
        index.putDamaged(1, new Ballot(2, 2), 2);

        assertThat(Objects.requireNonNull(index.read(1, 1, 100, 9)).runs())
                .containsExactly(new JournalRead.Run(1, 1, new Ballot(2, 2), 2, 2));
    }

    @Test
    void joinsTheRecordedRangesThatTouch() {
        JournalIndex index = new JournalIndex(1_000);
        index.onRecorded(0, 5);
        index.onRecorded(20, 30);
        index.onRecorded(3, 9);
        index.onRecorded(30, 40);

        assertThat(index.recordedUpTo(1)).isEqualTo(9);
        assertThat(index.recordedUpTo(10)).isLessThan(10);
        assertThat(index.recordedUpTo(20)).isLessThan(20);
        assertThat(index.recordedUpTo(21)).isEqualTo(40);
    }

    @Test
    void forgetsOnlyAppliedSlots() {
        JournalIndex index = new JournalIndex(1);
        for (int slot = 1; slot <= 5_000; slot++) {
            index.put(slot, new Ballot(1, 1), slot, 10);
        }
        index.shrink(100);

        assertThat(index.read(100, 100, 1, Long.MAX_VALUE)).isNull();
        assertThat(index.read(101, 101, 1, Long.MAX_VALUE)).isNotNull();
    }
}
