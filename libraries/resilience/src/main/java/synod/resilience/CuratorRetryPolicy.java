package synod.resilience;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.curator.RetryPolicy;
import org.apache.curator.RetrySleeper;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import synod.resilience.CommandStats.Counter;

/**
 * Adds a retry budget and a circuit breaker to a retry policy of Curator, so that retries cannot keep a server overloaded. It works
 * with any server of ZooKeeper's protocol. The application must have {@code org.apache.curator:curator-framework} 5.
 *
 * <pre>{@code
 * CuratorRetryPolicy retries = new CuratorRetryPolicy(commands, "zookeeper", new ExponentialBackoffRetry(1000, 3));
 * CuratorFramework client = CuratorFrameworkFactory.newClient(servers, retries);
 * retries.observe(client);
 * client.start();
 * }</pre>
 *
 * <p>Curator asks a policy only after a failure, so the breaker stops retries and never a first attempt. A request whose retry is
 * denied fails with its own error, such as ConnectionLoss. All clients of one ensemble should share one policy. Thread-safe.
 *
 * <p>A retry needs the consent of the wrapped policy, the budget and the breaker. Ten answers in the last 10 seconds earn one retry.
 * One more in each second is free, and up to 20 of those add up. Answers close the breaker after its wait, and so do 10 seconds without
 * a failure. To stop first attempts too, wrap the call in a command that is not idempotent.
 */
public final class CuratorRetryPolicy implements RetryPolicy {
    /** A lost connection fails all requests in progress at once. A quiet client has earned nothing to repeat them with. */
    private static final int SAVED_RETRIES = 20;

    private final RetryPolicy policy;
    private final Environment environment;
    private final RetryBudget budget;
    private final Breaker breaker;
    private final CommandStats stats;
    private volatile long lastFailureNanos;

    /** Curator can ask about one exception several times. An entry disappears with its exception. */
    private final Set<Throwable> countedErrors =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /**
     * Creates a policy with the default breaker.
     *
     * @param name the name in metrics and in changes of the breaker, as that of a command
     * @param policy chooses the errors to retry, the number of retries and the pauses. Each pause grows by up to a half, at random
     * @throws IllegalStateException if the name is in use
     */
    public CuratorRetryPolicy(Commands commands, String name, RetryPolicy policy) {
        this(commands, name, policy, BreakerSettings.DEFAULT);
    }

    /** Creates a policy with other settings of the breaker. It counts no request as slow. */
    public CuratorRetryPolicy(Commands commands, String name, RetryPolicy policy, BreakerSettings settings) {
        String service = Commands.serviceOf(name);
        this.policy = policy;
        this.environment = commands.environment();
        this.budget = commands.budget(service);
        this.breaker = new Breaker(name, settings, environment, commands::report);
        this.stats = new CommandStats(environment);
        this.lastFailureNanos = environment.nanoTime();
        commands.add(new CallSource(name, service, stats, budget, breaker, null));
        budget.saveUpTo(SAVED_RETRIES);
    }

    /**
     * Counts the answers that a client gets: ten of them earn a retry, and they keep the breaker closed. Without this call, the
     * policy sees only errors. Call it once for each client, after {@code setTracerDriver} if you use that; your driver keeps
     * working.
     */
    public void observe(CuratorFramework client) {
        client.getZookeeperClient()
                .setTracerDriver(new CuratorAnswers(
                        client.getZookeeperClient().getTracerDriver(), this::onAnswer, budget::onCall));
    }

    /** Returns the circuit breaker. */
    public Breaker breaker() {
        return breaker;
    }

    @Override
    public boolean allowRetry(Throwable exception) {
        boolean isAllowed = policy.allowRetry(exception);
        if (!isAllowed && isUntracedAnswer(exception) && countedErrors.add(exception)) {
            onAnswer();
        }
        return isAllowed;
    }

    /**
     * Curator writes no trace if a request in the foreground ends with an error such as NoNode. A request in the background has a
     * trace, and Curator asks about it with an exception that has neither a path nor results.
     */
    private static boolean isUntracedAnswer(Throwable exception) {
        return exception instanceof KeeperException error
                && CuratorAnswers.isAnswer(error.code().intValue())
                && (error.getPath() != null || error.getResults() != null);
    }

    @Override
    public boolean allowRetry(int retryCount, long elapsedTimeMs, RetrySleeper sleeper) {
        count(CallOutcome.FAILURE);
        // A retry that is denied must fail at once, so the pause comes last.
        long[] pauseNanos = {0};
        if (!policy.allowRetry(retryCount, elapsedTimeMs, (time, unit) -> pauseNanos[0] += unit.toNanos(time))) {
            return false;
        }
        if (breaker.state() == BreakerState.OPEN || !budget.tryTake()) {
            stats.count(Counter.RETRIES_DENIED);
            return false;
        }
        stats.count(Counter.RETRIES);
        try {
            // Clients that lost the same server must not return at the same time.
            sleeper.sleepFor((long) (pauseNanos[0] * (1 + environment.random() / 2)), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void onAnswer() {
        budget.onCall();
        count(CallOutcome.SUCCESS);
    }

    /** Passes a result to the breaker. First attempts pass in every state, so their results are its probes. */
    private void count(CallOutcome outcome) {
        long now = environment.nanoTime();
        if (now - lastFailureNanos >= breaker.settings().window().toNanos()) {
            // Without observe(), the absence of failures is the only sign of health.
            if (breaker.state() != BreakerState.CLOSED) {
                breaker.reset();
            }
        }
        if (outcome.isFailed()) {
            lastFailureNanos = now;
        }
        stats.report(outcome);
        Breaker.Pass pass = breaker.tryBegin(0);
        if (pass != null) {
            breaker.end(pass, outcome.isFailed(), false);
        }
    }
}
