package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.testkit.Ports;

/** Timeouts of code that blocks. */
@Timeout(120)
class BlockingCodeTest {
    private static final Duration LIMIT = Duration.ofMillis(50);

    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);

    @Test
    void timeoutInterruptsTheCaller() {
        Command<String, String> lookup = Commands.create()
                .<String, String>named("directory.lookup")
                .timeout(LIMIT)
                .calls(name -> {
                    new CountDownLatch(1).await();
                    return name;
                });
        assertThat(catchThrowableOfType(CommandException.class, () -> lookup.get("alice"))
                        .outcome())
                .isEqualTo(CallOutcome.TIMEOUT);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void ownThreadEndsTheWaitForASocket() throws IOException {
        try (ServerSocket silent = Ports.listen();
                Socket socket = new Socket(silent.getInetAddress(), silent.getLocalPort())) {
            Command<String, Integer> read = Commands.create()
                    .<String, Integer>named("socket.read")
                    .timeout(LIMIT)
                    .onOwnThread()
                    .calls(name -> socket.getInputStream().read());
            assertThat(catchThrowableOfType(CommandException.class, () -> read.get("x"))
                            .outcome())
                    .isEqualTo(CallOutcome.TIMEOUT);
        }
    }

    private boolean isInterruptedAfterAMinute(String unused) {
        time.advance(Duration.ofMinutes(1));
        return Thread.currentThread().isInterrupted();
    }

    @Test
    void lateAnswerCountsAndLeavesNoInterrupt() {
        assertThat(commands.<String, Boolean>named("late")
                        .timeout(LIMIT)
                        .calls(this::isInterruptedAfterAMinute)
                        .get("x"))
                .isTrue();
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void onlyAChosenTimeoutInterrupts() {
        assertThat(commands.<String, Boolean>named("default")
                        .calls(this::isInterruptedAfterAMinute)
                        .get("x"))
                .isFalse();
        assertThat(commands.<String, Boolean>named("protected")
                        .timeout(LIMIT)
                        .withoutInterrupt()
                        .calls(this::isInterruptedAfterAMinute)
                        .get("x"))
                .isFalse();
    }

    @Test
    void interruptOfAnotherThreadSurvivesTheTimeout() {
        commands.<String, Boolean>named("stopped")
                .timeout(LIMIT)
                .calls(argument -> {
                    Thread.currentThread().interrupt();
                    return isInterruptedAfterAMinute(argument);
                })
                .get("x");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void errorReachesTheCallerAndReturnsThePermit() {
        Command<String, String> command = commands.<String, String>named("broken")
                .maxConcurrent(1)
                .calls(argument -> {
                    throw new NoClassDefFoundError("Driver");
                });
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> command.get("x")).isInstanceOf(NoClassDefFoundError.class);
        }
    }

    @Test
    void abandonedAttemptsHaveALimit() {
        CallPermits permits = new CallPermits(1, null);
        assertThat(permits.tryTake(1)).isTrue();
        CallPermits.Hold first = permits.hold(10);
        permits.abandonOverdue(9);
        assertThat(permits.tryTake(1)).isFalse();
        for (int i = 0; i < CallPermits.MAX_ABANDONED; i++) {
            permits.abandonOverdue(10);
            assertThat(permits.tryTake(1)).isTrue();
            permits.hold(10);
        }
        permits.abandonOverdue(10);
        assertThat(permits.tryTake(1)).isFalse();

        first.end();
        assertThat(permits.tryTake(1)).as("the permit has come back already").isFalse();
        permits.abandonOverdue(10);
        assertThat(permits.tryTake(1)).isTrue();
    }
}
