package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No sequence of failures leaves a command refusing calls to a service that is healthy again. */
class RecoveryOfCommandsTest {
    private static final Duration TIMEOUT = Duration.ofMillis(300);
    private static final Duration FAST = Duration.ofMillis(5);

    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);
    private Duration latency = FAST;

    @Tag("larger")
    @Test
    void everyCommandRecovers() throws Exception {
        Long chosen = Long.getLong("synod.seed");
        long first = chosen == null ? 1 : chosen;
        long last = chosen == null ? Integer.getInteger("synod.seeds", 100) : chosen;
        for (long seed = first; seed <= last; seed++) {
            new Outage(seed).run();
        }
    }

    /** Runs code as a command with this timeout does. */
    private <T> T within(Duration limit, Callable<T> code) throws Exception {
        return Deadline.call(time, limit.toNanos(), false, code);
    }

    private Command<String, String> blocking() {
        return commands.<String, String>named("slow").timeout(TIMEOUT).calls(argument -> {
            time.advance(latency);
            return argument;
        });
    }

    @Test
    void answersAfterTheTimeoutLockOutNoCaller() {
        Command<String, String> command = blocking();
        latency = Duration.ofMillis(800);
        for (int i = 0; i < 10; i++) {
            command.get("x");
        }
        latency = FAST;
        assertThat(command.get("x")).isEqualTo("x");
    }

    @Test
    void oneProbeEndsTheRefusalsOfShortDeadlines() throws Exception {
        Command<String, String> command = blocking();
        latency = Duration.ofMillis(100);
        for (int i = 0; i < 100; i++) {
            command.get("x");
        }
        latency = FAST;
        Duration left = Duration.ofMillis(50);
        assertThat(catchThrowableOfType(CommandException.class, () -> within(left, () -> command.get("x")))
                        .outcome())
                .isEqualTo(CallOutcome.EXPIRED);
        time.advance(Duration.ofSeconds(1));
        for (int i = 0; i < 10; i++) {
            assertThat(within(left, () -> command.get("x"))).isEqualTo("x");
        }
    }

    @Test
    void probesOfShortDeadlinesAreRareAndDoNotOpenTheBreaker() throws Exception {
        List<String> sent = new ArrayList<>();
        AsyncCommand<String, String> command = commands.<String, String>named("steady")
                .breaker(BreakerSettings.DEFAULT.opensAt(3, 50, 80))
                .starts(argument -> {
                    sent.add(argument);
                    CompletableFuture<String> answer = new CompletableFuture<>();
                    time.schedule(Duration.ofMillis(100).toNanos(), () -> answer.complete(argument));
                    return answer;
                });
        for (int i = 0; i < 10; i++) {
            command.get("patient");
        }
        sent.clear();
        for (int i = 0; i < 200; i++) {
            var unused = within(Duration.ofMillis(10), () -> command.start("hasty"));
            time.advance(Duration.ofMillis(100));
        }
        assertThat(sent).hasSize(19);
        assertThat(Objects.requireNonNull(command.breaker()).state()).isEqualTo(BreakerState.CLOSED);
    }

    private enum Fault {
        NONE,
        SLOW,
        LATE,
        SILENCE,
        EXCEPTION,
        OWN_TIMEOUT,
        ERROR,
        REFUSAL,
        ENDLESS_REFUSAL,
        BAD_REQUEST,
        CANCELLATION,
        INTERRUPT
    }

    private enum Style {
        FUTURE,
        BLOCKING,
        OWN_THREAD
    }

    /** A command with random options, whose service has random faults for a while. Its threads can hang or fail to start. */
    private static final class Outage implements Environment {
        /** Code that hangs keeps its permit for 30 seconds, and the longest wait of the breaker is 36 seconds. */
        private static final Duration MAX_RECOVERY = Duration.ofSeconds(40);

        private final long seed;
        private final SplittableRandom random;
        private final VirtualTime time;
        private final Commands commands;
        private final Style style;
        private final Command<Integer, String> command;
        private List<Fault> faults = List.of(Fault.NONE);

        Outage(long seed) {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.time = new VirtualTime(seed);
            this.commands = Commands.with(this);
            this.style = any(List.of(Style.values()));
            this.command = command();
        }

        private <T> T any(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        private boolean sometimes() {
            return random.nextInt(3) == 0;
        }

        private Command<Integer, String> command() {
            CommandBuilder<Integer, String> builder = commands.<Integer, String>named("service.call")
                    .timeout(TIMEOUT)
                    .maxConcurrent(any(List.of(1, 3, 10)));
            if (random.nextBoolean()) {
                builder.idempotent();
            }
            if (sometimes()) {
                builder.withoutBreaker();
            }
            if (sometimes()) {
                builder.adaptiveLimit();
            }
            if (sometimes()) {
                builder.write();
            } else {
                addOptionsOfReads(builder);
            }
            return switch (style) {
                case FUTURE -> builder.starts(argument -> start());
                case BLOCKING -> builder.calls(argument -> block());
                case OWN_THREAD -> builder.onOwnThread().calls(argument -> block());
            };
        }

        private void addOptionsOfReads(CommandBuilder<Integer, String> builder) {
            if (random.nextBoolean()) {
                builder.fallback((argument, error) -> {
                    throwFor(any(faults));
                    return "fallback";
                });
            }
            if (style == Style.FUTURE && sometimes()) {
                builder.hedged(argument -> start());
            }
        }

        private static void throwFor(Fault fault) throws Exception {
            switch (fault) {
                case EXCEPTION -> throw new IOException("connection reset");
                case OWN_TIMEOUT -> throw new HttpTimeoutException("request timed out");
                case ERROR -> throw new NoClassDefFoundError("Driver");
                case REFUSAL -> throw new RefusedException("busy", Duration.ofSeconds(2));
                case ENDLESS_REFUSAL -> throw new RefusedException("busy", Duration.ofSeconds(Long.MAX_VALUE));
                case BAD_REQUEST -> throw new BadRequestException("wrong");
                case CANCELLATION -> throw new CancellationException();
                case INTERRUPT -> throw new InterruptedException();
                case NONE, SLOW, LATE, SILENCE -> {}
            }
        }

        private static Duration latency(Fault fault) {
            return switch (fault) {
                case SLOW -> TIMEOUT.minus(FAST);
                case LATE, SILENCE -> TIMEOUT.multipliedBy(3);
                default -> FAST;
            };
        }

        private String block() throws Exception {
            Fault fault = any(faults);
            time.advance(latency(fault));
            throwFor(fault);
            return "answer";
        }

        private CompletableFuture<String> start() throws Exception {
            Fault fault = any(faults);
            throwFor(fault);
            CompletableFuture<String> answer = new CompletableFuture<>();
            if (fault != Fault.SILENCE) {
                time.schedule(latency(fault).toNanos(), () -> answer.complete("answer"));
            }
            return answer;
        }

        private CompletableFuture<CallResult<String>> call(@Nullable Duration deadline) throws Exception {
            int key = random.nextInt(3);
            return deadline == null
                    ? command.begin(key, time::execute)
                    : Deadline.call(this, deadline.toNanos(), false, () -> command.begin(key, time::execute));
        }

        void run() throws Exception {
            for (int phase = random.nextInt(1, 6); phase > 0; phase--) {
                List<Fault> all = List.of(Fault.values());
                faults = random.nextBoolean() ? List.of(any(all)) : List.of(any(all), any(all), any(all));
                Duration gap = Duration.ofMillis(any(List.of(0, 20, 400, 3_000)));
                for (int calls = random.nextInt(1, 60); calls > 0; calls--) {
                    var result = call(sometimes() ? Duration.ofMillis(random.nextInt(1_000)) : null);
                    if (random.nextInt(20) == 0) {
                        result.cancel(false);
                    }
                    time.advance(gap);
                    Thread.interrupted();
                }
            }
            faults = List.of(Fault.NONE);
            expectRecovery(random.nextBoolean() ? null : Duration.ofMillis(50));
        }

        private void expectRecovery(@Nullable Duration deadline) throws Exception {
            long healed = time.nanoTime();
            for (int judged = 0; judged < 20; ) {
                boolean mustSucceed = time.nanoTime() - healed > MAX_RECOVERY.toNanos();
                CompletableFuture<CallResult<String>> result = call(deadline);
                time.advance(Duration.ofMillis(500));
                if (mustSucceed) {
                    judged++;
                    assertThat(result)
                            .as("repeat with -Dtest=RecoveryOfCommandsTest -Dsynod.seed=%d", seed)
                            .isCompletedWithValueMatching(
                                    answer -> answer.value().equals("answer"));
                }
            }
        }

        @Override
        public void execute(Runnable task) {
            Fault fault = style == Style.OWN_THREAD ? any(faults) : Fault.NONE;
            if (fault == Fault.ERROR) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            if (fault != Fault.SILENCE) {
                time.execute(task);
            }
        }

        @Override
        public long nanoTime() {
            return time.nanoTime();
        }

        @Override
        public double random() {
            return time.random();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return time.schedule(delayNanos, task);
        }

        @Override
        public Runnable take(BlockingQueue<Runnable> tasks) {
            return time.take(tasks);
        }
    }
}
