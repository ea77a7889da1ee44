package synod.locking;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.Pending.Done;
import synod.locking.Refusal.Kind;

/** A request for a lock keeps its limit at a master that puts calls off. The clock is virtual, and the ports return at once. */
final class TimeLimitTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final long SECOND = 1_000 * MILLISECOND;

    /** The clock begins shortly before its overflow. */
    private static final long START = Long.MAX_VALUE - SECOND;

    private final List<Supplier<Pending<Done>>> background = new ArrayList<>();
    private final List<LockHandle> released = new ArrayList<>();
    private long now = START;
    private boolean hasNode;
    private final List<String> calls = new ArrayList<>();

    /** The master refuses this call in this way for some time. */
    private String refusedCall = "";

    private Kind refusal = Kind.BUSY;
    private long refusedNanos = 100 * SECOND;

    private Optional<Grant> acquire(long limitNanos) {
        Master master = new Master();
        SessionSettings settings = new SessionSettings(600_000, 0, 0, false);
        return SessionClient.open(new Clock(), master, master, master, settings, master)
                .then(client ->
                        client.locks().acquire("/job", new LockKind(false, 0, false), new TimeLimit(now, limitNanos)))
                .value();
    }

    @ParameterizedTest
    @CsvSource({
        "read, BUSY, 2500, 2500",
        "create, BUSY, 2500, 2500",
        "acquire, BUSY, 2500, 2500",
        "create, TAKING_OVER, 2500, 2500",
        "acquire, TAKING_OVER, 2500, 2500",
        "acquire, NOT_MASTER, 2500, 2500",
        "read, NOT_MASTER, 0, 1000",
        "acquire, BUSY, 0, 1000",
        "acquire, BUSY, -5, 1000",
        "read, UNKNOWN_OUTCOME, 2500, 7500",
        "create, UNKNOWN_OUTCOME, 0, 5000",
        "acquire, UNKNOWN_OUTCOME, 2500, 7500",
        "acquire, UNKNOWN_OUTCOME, 70000, 75000"
    })
    void requestEndsInTime(String call, Kind kind, long limitMillis, long endMillis) {
        refusedCall = call;
        refusal = kind;

        assertThat(acquire(limitMillis * MILLISECOND)).isEmpty();
        assertThat(now - START).isEqualTo(endMillis * MILLISECOND);
        assertThat(background).allMatch(procedure -> procedure.get().isFinished());
        assertThat(released).as("withdrawn requests").hasSize(call.equals("acquire") ? 1 : 0);
    }

    /** Each call costs a round trip to the master, and another to its quorum. */
    @Test
    void newNodeIsNotReadAgain() {
        assertThat(acquire(0)).map(grant -> grant.handle().node()).contains(2L);
        assertThat(calls).containsExactly("read", "create", "acquire");
    }

    @Test
    void singleTrySurvivesOneRefusal() {
        refusedCall = "acquire";
        refusedNanos = MILLISECOND;
        assertThat(acquire(0)).isPresent();
    }

    @Test
    void longLimitOutlastsBusyMaster() {
        refusedCall = "acquire";
        assertThat(acquire(Long.MAX_VALUE - 1)).isPresent();
    }

    @Test
    void requestEndsInTimeWhileTheSessionIsInJeopardy() {
        Master master = new Master();
        SessionSettings settings = new SessionSettings(1_000, 45 * SECOND, 0, false);
        SessionClient<Long> client = SessionClient.open(new Clock(), master, master, master, settings, master)
                .value();
        now += 2 * SECOND;
        assertThat(client.locks()
                        .acquire("/job", new LockKind(false, 0, false), new TimeLimit(now, 3 * SECOND))
                        .value())
                .isEmpty();
        assertThat(now - START).isEqualTo(5 * SECOND);
    }

    @Test
    void singleTrySurvivesQuickFailOver() {
        refusedCall = "acquire";
        refusal = Kind.NOT_MASTER;
        refusedNanos = 900 * MILLISECOND;
        assertThat(acquire(0)).isPresent();
    }

    /** A process with an empty retry budget. */
    private final class Clock implements ProcessPort {
        @Override
        public long now() {
            return now;
        }

        @Override
        public double random() {
            return 0.9;
        }

        @Override
        public Pending<Done> pause(long nanos) {
            now += nanos;
            return Pending.done();
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void inBackground(Supplier<Pending<Done>> procedure) {
            background.add(procedure);
        }

        @Override
        public void earnRetry() {}

        @Override
        public boolean takeRetry() {
            return false;
        }
    }

    /** Its first lease outlasts each test. */
    private final class Master implements MasterSearch.Directory, SessionPort, CallPort<Long>, SessionClient.Listener {
        private <T> Pending<T> answer(String call, Attempt attempt, Supplier<T> result) {
            calls.add(call);
            if (!call.equals(refusedCall) || now - START >= refusedNanos) {
                return Pending.of(result.get());
            }
            now += refusal == Kind.UNKNOWN_OUTCOME ? attempt.limitNanos() : 0;
            return Pending.refused(Refusal.of(refusal));
        }

        @Override
        public Pending<Read<Long>> read(Attempt attempt, String path, Wish wish) {
            return answer("read", attempt, () -> new Read<>(hasNode ? Optional.of(2L) : Optional.empty(), false));
        }

        @Override
        public Pending<Long> create(Attempt attempt, String path, NodeKind kind) {
            return answer("create", attempt, () -> {
                hasNode = true;
                return 2L;
            });
        }

        @Override
        public Pending<Grant> acquire(Attempt attempt, LockHandle handle, LockKind kind, @Nullable Long waitMillis) {
            return answer("acquire", attempt, () -> new Grant(handle, 1, null, 0));
        }

        @Override
        public Pending<Done> release(Attempt attempt, LockHandle handle) {
            released.add(handle);
            return Pending.done();
        }

        @Override
        public long instance(Long node) {
            return node;
        }

        @Override
        public List<LockServer> listed() {
            return List.of(new LockServer("a:1", "a", 1));
        }

        @Override
        public Pending<Opened> open(int leaseMillis) {
            return Pending.of(new Opened(new SessionId(1, 1, 1), leaseMillis, ""));
        }

        @Override
        public void connect(LockServer server) {}

        @Override
        public void useForCalls(LockServer master) {}

        @Override
        public void onState(SessionState state) {
            throw new AssertionError(state);
        }

        @Override
        public void onChanged(String path) {
            throw new AssertionError(path);
        }

        @Override
        public void onFailedOver() {
            throw new AssertionError();
        }

        @Override
        public List<LockServer> resolve(String name) {
            throw new AssertionError(name);
        }

        @Override
        public Exchange keepAlive(KeepAlive request) {
            throw new AssertionError(request);
        }

        @Override
        public Pending<Done> close(SessionId session, long limitNanos) {
            throw new AssertionError(session);
        }

        @Override
        public Pending<Done> closeNode(Attempt attempt, long instance) {
            throw new AssertionError(instance);
        }
    }
}
