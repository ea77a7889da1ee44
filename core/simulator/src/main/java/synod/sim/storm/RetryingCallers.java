package synod.sim.storm;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import synod.resilience.AsyncCommand;
import synod.resilience.Commands;
import synod.resilience.RefusedException;
import synod.wire.zookeeper.ClientRequest;

/**
 * Callers that wait one second for an answer, and then repeat their request up to three times. Without flow control they repeat at
 * once. With it they use the library {@code resilience}, which limits the number of retries.
 */
final class RetryingCallers {
    private static final int ATTEMPTS = 4;

    private final Storm storm;
    private final List<StormClient> clients;
    private final ClientRequest request;
    private final Meter meter;
    private final AsyncCommand<StormClient, Boolean> command;
    private int next;

    RetryingCallers(Storm storm, List<StormClient> clients, ClientRequest request, Meter meter) {
        this.storm = storm;
        this.clients = clients;
        this.request = request;
        this.meter = meter;
        this.command = Commands.with(new StormEnvironment(storm))
                .<StormClient, Boolean>named("read")
                .timeout(Duration.ofSeconds(1))
                .maxConcurrent(Integer.MAX_VALUE)
                .idempotent()
                .withoutBreaker()
                .starts(this::send);
    }

    void start(double perSecond) {
        storm.every((long) (Storm.SECOND / perSecond), () -> {
            StormClient client = clients.get(next++ % clients.size());
            long began = storm.now();
            meter.onSent();
            if (storm.isOn()) {
                CompletableFuture<?> unused =
                        command.start(client).whenComplete((answer, failure) -> meter.onAnswer(began, failure == null));
            } else {
                attempt(client, ATTEMPTS);
            }
        });
    }

    private CompletableFuture<Boolean> send(StormClient client) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        client.send(request, result -> {
            switch (result) {
                case OK -> answer.complete(true);
                case REFUSED ->
                    answer.completeExceptionally(new RefusedException("the server is busy", Duration.ofMillis(100)));
                case LOST -> answer.completeExceptionally(new IllegalStateException("connection lost"));
            }
        });
        return answer;
    }

    private void attempt(StormClient client, int left) {
        long began = storm.now();
        boolean[] isDone = {false};
        client.send(request, result -> {
            if (!isDone[0]) {
                isDone[0] = true;
                meter.onAnswer(began, result == StormClient.Result.OK);
            }
        });
        storm.after(Storm.SECOND, () -> {
            if (!isDone[0]) {
                isDone[0] = true;
                if (left > 1) {
                    attempt(client, left - 1);
                }
            }
        });
    }
}
