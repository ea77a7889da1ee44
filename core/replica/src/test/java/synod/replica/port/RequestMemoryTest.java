package synod.replica.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.kernel.Bytes;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;

/** Requests next to long ones that arrive slowly. */
final class RequestMemoryTest {
    private static final int MAX_FRAME = 1 << 20;
    private static final int UPLOAD = 900_000;

    private final List<Sender> senders = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final List<Long> reported = new ArrayList<>();
    private RequestMemory memory = withLimit(800_000);

    private RequestMemory withLimit(long bytes) {
        return new RequestMemory(RequestMemory.Sizes.of(bytes, MAX_FRAME), new Host());
    }

    private Sender begin(AddressMemory address, int length) {
        Sender sender = new Sender(senders.size(), address, length);
        senders.add(sender);
        memory.onRead(sender, length, 0);
        return sender;
    }

    private Sender begin(int length) {
        return begin(new AddressMemory(), length);
    }

    private void complete(Sender sender) {
        assertThat(sender.waits).isFalse();
        memory.onRequest(sender, sender.length);
        memory.onAnswered(sender, sender.length);
        memory.resume();
    }

    @ParameterizedTest
    @CsvSource({
        "850000, 1, true, 20000",
        "850000, 1, false, 131072",
        "13000000, 30, true, 20000",
        "13000000, 30, false, 131072"
    })
    void shortRequestsOvertakeUploads(long limit, int uploads, boolean sharesAddress, int length) {
        memory = withLimit(limit);
        AddressMemory shared = new AddressMemory();
        for (int i = 0; i < uploads; i++) {
            begin(sharesAddress ? shared : new AddressMemory(), UPLOAD);
        }

        assertThat(begin(shared, length).waits).isFalse();
    }

    /** The figures of the page about limits. All uploads come from the address of the request, which is the worst case. */
    @ParameterizedTest
    @CsvSource({"64, 1, 200000, true", "256, 1, 1048576, false", "1024, 8, 1048576, false"})
    void theHeapDecidesIfALongRequestWaitsBehindUploads(long heapMiB, int uploads, int length, boolean waits) {
        long limit = new MemoryBudget(heapMiB << 20, heapMiB << 20).bytes(MemoryShare.REQUESTS) / 3;
        memory = new RequestMemory(RequestMemory.Sizes.of(limit, (int) (2 * limit)), new Host());
        AddressMemory shared = new AddressMemory();
        for (int i = 0; i < uploads; i++) {
            begin(shared, MAX_FRAME);
        }

        assertThat(begin(shared, length).waits).isEqualTo(waits);
    }

    /** With a higher threshold for overtaking, these uploads would use up the room of shorter requests. */
    @Test
    void shortRequestsOvertakeUploadsOfAQuarterOfTheLimit() {
        for (int i = 0; i < 5; i++) {
            begin(200_000);
        }

        assertThat(begin(20_000).waits).isFalse();
    }

    @Test
    void overtakersShareAQuarterOfTheLimitInOrder() {
        begin(UPLOAD);
        Sender first = begin(120_000);
        Sender second = begin(120_000);
        Sender third = begin(20_000);
        assertThat(senders).filteredOn(sender -> sender.waits).containsExactly(second, third);

        complete(first);

        assertThat(senders).noneMatch(sender -> sender.waits);
    }

    @Test
    void overtakersDoNotKeepTheNextUploadOut() {
        Sender first = begin(UPLOAD);
        Sender second = begin(UPLOAD);
        for (int i = 0; i < 20; i++) {
            begin(50_000);
        }
        assertThat(memory.bytes()).isEqualTo(UPLOAD + 200_000);

        complete(first);

        assertThat(second.waits).isFalse();
    }

    @Test
    void oneAddressLeavesRoomForTheOvertakersOfAnother() {
        begin(UPLOAD);
        AddressMemory greedy = new AddressMemory();
        for (int i = 0; i < 20; i++) {
            begin(greedy, 50_000);
        }

        assertThat(begin(50_000).waits).isFalse();
    }

    @Test
    void overtakersDoNotHideAStalledUpload() {
        memory = withLimit(1_000_000);
        Sender stalled = begin(UPLOAD);
        begin(120_000);
        Sender healthy = begin(UPLOAD);
        for (int check = 1; check <= 4; check++) {
            timers.remove().run();
        }

        assertThat(stalled.isClosed).isTrue();
        assertThat(healthy.waits).isFalse();
    }

    @Test
    void compressedStartsOfLongFramesDoNotReachTheLastLimit() {
        begin(UPLOAD);
        for (int i = 0; i < 40; i++) {
            Sender block = begin(120_000);
            if (!block.waits) {
                memory.onBlock(block, UPLOAD, 120_000, 0);
            }
        }

        assertThat(senders).noneMatch(sender -> sender.isClosed);
    }

    @Test
    void reportsAWaitOfASecond() {
        Sender upload = begin(UPLOAD);
        Sender delayed = begin(UPLOAD);
        for (int check = 1; check <= 4; check++) {
            assertThat(reported).isEmpty();
            memory.onRead(upload, UPLOAD, check * 20_000);
            timers.remove().run();
        }

        assertThat(reported).containsExactly(delayed.number());
    }

    private static final class Sender extends StubConnection {
        final int length;
        boolean isClosed;

        Sender(long number, AddressMemory address, int length) {
            super(number, address, 10_000);
            this.length = length;
        }
    }

    private final class Host implements PortHost {
        @Override
        public void pass(long connection, Bytes frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void passLate(long connection, Bytes frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void forEachConnection(Consumer<LimitedConnection> visitor) {
            senders.forEach(visitor);
        }

        @Override
        public void closeForMemory(long connection, String reason) {
            Sender sender = senders.get((int) connection);
            sender.isClosed = true;
            memory.forget(sender);
        }

        @Override
        public void reportWaitForMemory(long connection, int length) {
            reported.add(connection);
        }

        @Override
        public void runAfter(int millis, Runnable task) {
            timers.add(task);
        }

        @Override
        public double random() {
            throw new UnsupportedOperationException();
        }
    }
}
