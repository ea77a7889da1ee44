package synod.sim.storm;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import synod.resilience.AsyncCommand;
import synod.resilience.Commands;

/**
 * S10: a service without Synod dies for a minute, and its callers use the library {@code resilience}. Each caller stands for a process
 * with a circuit breaker of its own.
 */
final class CalleeStorm {
    private static final int CALLERS = 100;
    private static final int CALLS_PER_SECOND = 10;
    private static final long SERVICE_NANOS = 2 * Storm.MILLISECOND;
    private static final int DIES_AFTER = 10;
    private static final int DEAD_SECONDS = 60;
    private static final int END = 150;

    private final Storm storm;
    private final Meter meter;
    private boolean isDead;
    private long reachedDead;

    private CalleeStorm(Storm storm) {
        this.storm = storm;
        this.meter = new Meter(storm, Storm.SECOND);
    }

    static StormOutcome run(boolean isOn) {
        CalleeStorm run = new CalleeStorm(new Storm(1, isOn));
        return run.outcome();
    }

    private StormOutcome outcome() {
        for (int i = 0; i < CALLERS; i++) {
            AsyncCommand<Integer, Boolean> command = Commands.with(new StormEnvironment(storm))
                    .<Integer, Boolean>named("callee")
                    .timeout(Duration.ofSeconds(1))
                    .maxConcurrent(Integer.MAX_VALUE)
                    .starts(argument -> serve());
            storm.after(storm.random.nextLong(Storm.SECOND / CALLS_PER_SECOND), () -> {
                call(command);
                storm.every(Storm.SECOND / CALLS_PER_SECOND, () -> call(command));
            });
        }
        storm.run(DIES_AFTER * Storm.SECOND);
        isDead = true;
        // The breakers need a moment to find out.
        storm.run(15 * Storm.SECOND);
        reachedDead = 0;
        storm.run((DEAD_SECONDS - 15) * Storm.SECOND);
        isDead = false;
        double usual = meter.goodput(1, DIES_AFTER);
        storm.run((END - DIES_AFTER - DEAD_SECONDS) * Storm.SECOND);
        int back = DIES_AFTER + DEAD_SECONDS;
        while (back < END && meter.goodput(back, back + 1) < 0.95 * usual) {
            back++;
        }
        double seconds = back - DIES_AFTER - DEAD_SECONDS;
        double probes = reachedDead / (double) CALLERS;
        return new OutcomeBuilder()
                .add("useful answers before", usual, "/s")
                .add("calls of each caller to the dead service in 45 s", probes, "")
                .add("time until all callers were back", seconds, "s")
                .require(probes <= 3 * 4 && seconds <= 50)
                .of(meter);
    }

    private void call(AsyncCommand<Integer, Boolean> command) {
        long began = storm.now();
        meter.onSent();
        CompletableFuture<?> answer = storm.isOn() ? command.start(0) : serve();
        CompletableFuture<?> unused = answer.whenComplete((value, failure) -> meter.onAnswer(began, failure == null));
    }

    private CompletableFuture<Boolean> serve() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        if (isDead) {
            reachedDead++;
        } else {
            storm.after(SERVICE_NANOS, () -> answer.complete(true));
        }
        return answer;
    }
}
