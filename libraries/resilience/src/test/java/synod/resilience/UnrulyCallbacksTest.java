package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.resilience.CommandStats.Counter;

/** Callbacks that block, throw or call back, and callers that are interrupted, affect no other call. */
@Timeout(120)
final class UnrulyCallbacksTest {
    private static final int WAIT_SECONDS = 20;

    private final VirtualTime time = new VirtualTime(1);
    private final List<Throwable> reported = new CopyOnWriteArrayList<>();

    private <T> T onVirtualThread(Callable<T> code) throws Exception {
        FutureTask<T> task = new FutureTask<>(code);
        Thread.ofVirtual()
                .uncaughtExceptionHandler((_, failure) -> reported.add(failure))
                .start(task);
        return task.get(WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private static AsyncCommand<String, String> silent(Commands commands, String name, long timeoutMillis) {
        return commands.<String, String>named(name)
                .timeout(Duration.ofMillis(timeoutMillis))
                .starts(_ -> new CompletableFuture<>());
    }

    private static CommandException failure(Command<String, ?> command) {
        return catchThrowableOfType(CommandException.class, () -> command.get(""));
    }

    @Test
    void callbackOfATimeoutCanWaitForAnotherTimeout() throws Exception {
        Commands commands = Commands.create();
        AsyncCommand<String, String> second = silent(commands, "second", 1);
        CompletableFuture<CallOutcome> inner = silent(commands, "first", 100)
                .start("")
                .handle((_, _) -> failure(second).outcome());
        assertThat(inner).succeedsWithin(Duration.ofSeconds(WAIT_SECONDS)).isEqualTo(CallOutcome.TIMEOUT);
    }

    @Test
    void listenerThatBlocksDelaysOnlyItsOwnCall() throws Exception {
        Commands commands = Commands.create();
        CompletableFuture<BreakerChange> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        commands.onBreakerChange(change -> {
            entered.complete(change);
            released.join();
        });
        AsyncCommand<String, String> failing = commands.<String, String>named("failing")
                .timeout(Duration.ofMillis(20))
                .maxConcurrent(100)
                .starts(_ -> new CompletableFuture<>());
        try {
            for (int i = 0; i < BreakerSettings.DEFAULT.minCalls(); i++) {
                var _ = failing.start("");
            }
            assertThat(entered).succeedsWithin(Duration.ofSeconds(WAIT_SECONDS));
            assertThat(onVirtualThread(
                            () -> failure(silent(commands, "other", 1)).outcome()))
                    .isEqualTo(CallOutcome.TIMEOUT);
        } finally {
            released.complete(true);
        }
    }

    @Test
    void listenerMayCallItsCommandAndThrowAnError() throws Exception {
        Commands commands = Commands.with(time);
        AsyncCommand<String, String> command = commands.<String, String>named("failing")
                .starts(_ -> CompletableFuture.failedFuture(new IOException()));
        List<CallOutcome> inListener = new ArrayList<>();
        commands.onBreakerChange(_ -> {
            inListener.add(failure(command).outcome());
            throw new NoClassDefFoundError("a logger");
        });
        for (int i = 0; i < BreakerSettings.DEFAULT.minCalls(); i++) {
            assertThat(onVirtualThread(() -> failure(command).outcome())).isEqualTo(CallOutcome.FAILURE);
        }
        assertThat(inListener).containsExactly(CallOutcome.SHORT_CIRCUITED);
        assertThat(reported).singleElement().isInstanceOf(NoClassDefFoundError.class);
    }

    @Test
    void proofThatThrowsAnErrorLeavesTheOutcomeUnknown() throws Exception {
        Command<String, String> write = Commands.with(time)
                .<String, String>named("write")
                .write()
                .notExecutedIf(_ -> {
                    throw new AssertionError();
                })
                .calls(_ -> {
                    throw new IOException();
                });
        assertThat(onVirtualThread(() -> failure(write).isOutcomeUnknown())).isTrue();
        assertThat(reported).hasSize(1);
    }

    @Test
    void futureThatRefusesToBeCancelledStillTimesOut() throws Exception {
        AsyncCommand<String, String> command = Commands.with(time)
                .<String, String>named("stubborn")
                .starts(_ -> new CompletableFuture<>() {
                    @Override
                    public boolean cancel(boolean mayInterrupt) {
                        throw new UnsupportedOperationException();
                    }
                });
        assertThat(onVirtualThread(() -> failure(command).outcome())).isEqualTo(CallOutcome.TIMEOUT);
        assertThat(reported).hasSize(1);
    }

    @Test
    void fallbackThatCallsItsOwnCommandEnds() {
        List<Command<String, String>> self = new ArrayList<>();
        self.add(Commands.with(time)
                .<String, String>named("recursive")
                .fallback((argument, _) -> self.getFirst().get(argument))
                .calls(_ -> {
                    throw new IOException("down");
                }));
        assertThatThrownBy(() -> self.getFirst().get(""))
                .hasRootCauseMessage("down")
                .hasStackTraceContaining("maxConcurrentFallbacks");
    }

    @Test
    void interruptOfAFallbackReachesTheCaller() throws Exception {
        Command<String, String> command = Commands.with(time)
                .<String, String>named("read")
                .fallback((_, _) -> {
                    Thread.currentThread().interrupt();
                    return new CompletableFuture<String>().get();
                })
                .calls(_ -> {
                    throw new IOException();
                });
        assertThat(onVirtualThread(() -> failure(command) != null && Thread.interrupted()))
                .isTrue();
    }

    @Test
    void interruptOfAVirtualThreadInAReadIsNoFailureOfTheService() throws Exception {
        Pipe pipe = Pipe.open();
        try (var _ = pipe.sink();
                Pipe.SourceChannel source = pipe.source()) {
            Command<String, Integer> write = Commands.with(time)
                    .<String, Integer>named("write")
                    .write()
                    .calls(_ -> {
                        Thread.currentThread().interrupt();
                        return source.read(ByteBuffer.allocate(1));
                    });
            CommandException error = onVirtualThread(() -> failure(write));
            assertThat(error.outcome()).isEqualTo(CallOutcome.CANCELLED);
            assertThat(error.isOutcomeUnknown()).isTrue();
            assertThat(write.parts().stats().total(Counter.FAILURE)).isZero();
            assertThat(write.parts().permits().running()).isZero();
        }
    }

    @Test
    void commandsOutliveTheirMetricsServer() throws Exception {
        Commands commands = Commands.with(time);
        MetricsServer server =
                MetricsServer.start(commands, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        server.close();
        server.close();
        assertThat(commands.<String, String>named("echo")
                        .calls(Objects::requireNonNull)
                        .get("a"))
                .isEqualTo("a");
    }
}
