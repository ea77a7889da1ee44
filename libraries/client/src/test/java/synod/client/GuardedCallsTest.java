package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.resilience.Commands;
import synod.resilience.VirtualTime;

/** The retries of the client, in virtual time. */
class GuardedCallsTest {
    private static final Call<?> READ = Call.data("/a", false);
    private static final Call<?> WRITE = Call.set("/a", null, -1);
    private final RuntimeException busy = new ServerErrorException(-127, "/a");
    private final RuntimeException lost =
            NotConnectedException.afterSending(NotConnectedException.Reason.CONNECTION_LOST, "lost");

    private final ArrayDeque<Object> replies = new ArrayDeque<>();
    private int sent;
    private boolean expiresAtEachRequest;
    private final VirtualTime time = new VirtualTime(1);
    private final GuardedCalls calls = new GuardedCalls(Commands.with(time), 10_000, this::expiries, (_, _) -> {
        sent++;
        Object reply = replies.removeFirst();
        if (reply instanceof RuntimeException failure) {
            throw failure;
        }
        if (reply instanceof InterruptedException interrupt) {
            throw interrupt;
        }
        return reply;
    });

    private long expiries() {
        return expiresAtEachRequest ? sent : 0;
    }

    private Object call(Call<?> request, Object... answers) throws InterruptedException {
        replies.clear();
        replies.addAll(List.of(answers));
        sent = 0;
        return calls.call(request, Deadline.after(Duration.ofMinutes(1)));
    }

    @Test
    void repeatsAReadAfterALostConnection() throws InterruptedException {
        assertThat(call(READ, lost, "data")).isEqualTo("data");
        assertThat(sent).isEqualTo(2);
    }

    @Test
    void neverRepeatsAWriteAfterALostConnection() {
        assertThatThrownBy(() -> call(WRITE, lost, "done")).isSameAs(lost);
        assertThat(sent).isEqualTo(1);
    }

    @Test
    void repeatsWhatABusyServerHasRefused() throws InterruptedException {
        assertThat(call(WRITE, busy, "done")).isEqualTo("done");
        assertThat(sent).isEqualTo(2);
    }

    @Test
    void repeatsNoWriteInALaterSession() {
        expiresAtEachRequest = true;
        assertThatThrownBy(() -> call(WRITE, busy, "done"))
                .isInstanceOfSatisfying(
                        NotConnectedException.class,
                        refusal -> assertThat(refusal.wasSent()).isFalse());
        assertThat(sent).isEqualTo(1);
    }

    @Test
    void waitsForTheTimeThatABusyServerNames() throws InterruptedException {
        long began = time.nanoTime();
        assertThat(call(WRITE, ServerErrorException.busy(WRITE, 700, 2), "done"))
                .isEqualTo("done");
        assertThat((time.nanoTime() - began) / 1_000_000).isBetween(700L, 1_050L);
    }

    @Test
    void repeatsNothingBeyondTheDeadline() {
        ServerErrorException longBusy = ServerErrorException.busy(WRITE, 700, 2);
        replies.addAll(List.of(longBusy, "done"));
        assertThatThrownBy(() -> calls.call(WRITE, Deadline.after(Duration.ofMillis(600))))
                .isSameAs(longBusy);
        RuntimeException late = NotConnectedException.afterSending(NotConnectedException.Reason.TIMED_OUT, "late");
        assertThatThrownBy(() -> call(READ, late, "data")).isSameAs(late);
    }

    @Test
    void returnsErrorsOfTheServerAtOnce() {
        ServerErrorException missing = new ServerErrorException(-101, "/a");
        assertThatThrownBy(() -> call(READ, missing, "data")).isSameAs(missing);
        assertThat(sent).isEqualTo(1);
    }

    @Test
    void stopsToSendReadsIfAllFail() {
        for (int i = 0; i < 30; i++) {
            assertThatThrownBy(() -> call(READ, lost, lost, lost)).isInstanceOf(NotConnectedException.class);
        }
        assertThat(sent).isZero();
    }

    @Test
    void neverRepeatsARequestAfterAnInterrupt() {
        for (Call<?> request : List.of(WRITE, READ)) {
            assertThatThrownBy(() -> call(request, new InterruptedException(), "done"))
                    .isInstanceOf(InterruptedException.class);
            assertThat(sent).isEqualTo(1);
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void neverRepeatsAWriteAfterAnUnexpectedError() {
        RuntimeException unexpected = new IllegalStateException("unexpected");
        assertThatThrownBy(() -> call(WRITE, unexpected, "done")).isSameAs(unexpected);
        assertThat(sent).isEqualTo(1);
    }
}
