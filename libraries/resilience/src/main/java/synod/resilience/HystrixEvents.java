package synod.resilience;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.resilience.CommandStats.Counter;

/**
 * Writes the state of all commands as events of the Hystrix metrics stream, version 1.5.18. The original dashboard draws no
 * tile if one of the fields that it expects is missing.
 *
 * <p>The object {@code synod} contains figures that Hystrix does not have. The dashboard ignores it.
 */
final class HystrixEvents {
    private static final String[] PERCENTILE_NAMES = {"0", "25", "50", "75", "90", "95", "99", "99.5", "100"};
    private static final double[] PERCENTILES = {0, 25, 50, 75, 90, 95, 99, 99.5, 100};
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int FULL_WIDTH_OFFSET = 0xFEE0;
    private static final int WINDOW_MILLIS = CommandStats.WINDOW_SECONDS * 1_000;

    private final Commands commands;

    HystrixEvents(Commands commands) {
        this.commands = commands;
    }

    /** Returns one JSON object for each command and for each group of threads. */
    List<String> current(long wallClockMillis) {
        List<String> events = new ArrayList<>();
        for (Command<?, ?> command : commands.all()) {
            events.add(command(command.parts(), wallClockMillis));
            if (command.parts().settings().hasThreads()) {
                events.add(threads(command.parts(), wallClockMillis));
            }
        }
        return events;
    }

    private String command(CommandParts<?, ?> command, long wallClockMillis) {
        CommandSettings settings = command.settings();
        CommandStats stats = command.stats();
        Breaker breaker = command.breaker();
        BreakerState state = breaker == null ? BreakerState.CLOSED : breaker.state();
        BreakerSettings rules = breaker == null ? BreakerSettings.DEFAULT : breaker.settings();
        long errors = stats.total(Counter.FAILURE)
                + stats.total(Counter.TIMEOUT)
                + stats.total(Counter.SEMAPHORE_REJECTED)
                + stats.total(Counter.THREAD_POOL_REJECTED);
        long requests = errors + stats.total(Counter.SUCCESS);
        HystrixJson json = new HystrixJson()
                .put("type", "HystrixCommand")
                .put("name", shown(settings.name()))
                .put("group", settings.group())
                .put("currentTime", wallClockMillis)
                .put("isCircuitBreakerOpen", state != BreakerState.CLOSED)
                .put("errorPercentage", requests == 0 ? 0 : errors * 100 / requests)
                .put("errorCount", errors)
                .put("requestCount", requests);
        for (Counter counter : Counter.values()) {
            if (!counter.hystrixName().isEmpty()) {
                json.put("rollingCount" + counter.hystrixName(), stats.total(counter));
            }
        }
        json.put("rollingCountEmit", 0)
                .put("rollingCountFallbackEmit", 0)
                .put("rollingCountResponsesFromCache", 0)
                .put("rollingCountCollapsedRequests", 0)
                .put("currentConcurrentExecutionCount", stats.running())
                .put("rollingMaxConcurrentExecutionCount", stats.maxRunning());
        latency(json, "latencyExecute", stats.attempts());
        latency(json, "latencyTotal", stats.calls());
        long timeoutMillis = settings.timeout().toMillis();
        return json.put("propertyValue_circuitBreakerRequestVolumeThreshold", rules.minCalls())
                .put(
                        "propertyValue_circuitBreakerSleepWindowInMilliseconds",
                        rules.firstWait().toMillis())
                .put("propertyValue_circuitBreakerErrorThresholdPercentage", rules.failurePercent())
                .put("propertyValue_circuitBreakerForceOpen", false)
                .put("propertyValue_circuitBreakerForceClosed", breaker == null)
                .put("propertyValue_circuitBreakerEnabled", breaker != null)
                .put("propertyValue_executionIsolationStrategy", settings.hasThreads() ? "THREAD" : "SEMAPHORE")
                .put("propertyValue_executionIsolationThreadTimeoutInMilliseconds", timeoutMillis)
                .put("propertyValue_executionTimeoutInMilliseconds", timeoutMillis)
                .put("propertyValue_executionIsolationThreadInterruptOnTimeout", settings.hasThreads())
                .put("propertyValue_executionIsolationThreadPoolKeyOverride", shown(settings.name()))
                .put("propertyValue_executionIsolationSemaphoreMaxConcurrentRequests", settings.maxConcurrent())
                .put("propertyValue_fallbackIsolationSemaphoreMaxConcurrentRequests", settings.maxFallbacks())
                .put("propertyValue_requestCacheEnabled", false)
                .put("propertyValue_requestLogEnabled", false)
                .put("propertyValue_metricsRollingStatisticalWindowInMilliseconds", WINDOW_MILLIS)
                .put("reportingHosts", 1)
                .put("threadPool", shown(settings.name()))
                .put("synod", own(command, breaker, state))
                .end();
    }

    /** Replaces characters of HTML by their full-width forms. The dashboards put a name into their page without escaping it. */
    private static String shown(String name) {
        StringBuilder text = new StringBuilder();
        name.chars().forEach(c -> text.appendCodePoint("\"<>&\\".indexOf(c) < 0 ? c : c + FULL_WIDTH_OFFSET));
        return text.toString();
    }

    private static HystrixJson own(CommandParts<?, ?> command, @Nullable Breaker breaker, BreakerState state) {
        return new HystrixJson()
                .put("name", command.settings().name())
                .put("state", breaker == null ? "NONE" : state.name())
                .put(
                        "probeInMillis",
                        breaker == null ? 0 : breaker.timeUntilProbe().toMillis())
                .put("allowedShare", breaker == null ? 1 : breaker.allowedShare())
                .put("limit", command.permits().limit())
                .put("hedges", command.stats().total(Counter.HEDGES))
                .put("retries", command.stats().total(Counter.RETRIES))
                .put("retryBudget", command.budget().left());
    }

    private void latency(HystrixJson json, String name, LatencyWindow latencies) {
        long now = commands.environment().nanoTime();
        long[] values = latencies.percentiles(now, PERCENTILES);
        HystrixJson percentiles = new HystrixJson();
        for (int i = 0; i < values.length; i++) {
            percentiles.put(PERCENTILE_NAMES[i], values[i] / NANOS_PER_MILLI);
        }
        json.put(name + "_mean", latencies.meanNanos(now) / NANOS_PER_MILLI).put(name, percentiles);
    }

    private static String threads(CommandParts<?, ?> command, long wallClockMillis) {
        int max = command.settings().maxConcurrent();
        int busy = command.permits().running();
        CommandStats stats = command.stats();
        long executed = stats.total(Counter.SUCCESS)
                + stats.total(Counter.FAILURE)
                + stats.total(Counter.TIMEOUT)
                + stats.total(Counter.BAD_REQUESTS);
        return new HystrixJson()
                .put("type", "HystrixThreadPool")
                .put("name", shown(command.settings().name()))
                .put("currentTime", wallClockMillis)
                .put("currentActiveCount", busy)
                .put("currentCompletedTaskCount", stats.ended())
                .put("currentCorePoolSize", max)
                .put("currentLargestPoolSize", max)
                .put("currentMaximumPoolSize", max)
                .put("currentPoolSize", busy)
                .put("currentQueueSize", 0)
                .put("currentTaskCount", stats.ended() + busy)
                .put("rollingCountThreadsExecuted", executed)
                .put("rollingCountCommandRejections", stats.total(Counter.THREAD_POOL_REJECTED))
                .put("rollingMaxActiveThreads", stats.maxRunning())
                // The dashboard calls this the queue size. Calls never wait for a thread.
                .put("propertyValue_queueSizeRejectionThreshold", 0)
                .put("propertyValue_metricsRollingStatisticalWindowInMilliseconds", WINDOW_MILLIS)
                .put("reportingHosts", 1)
                .end();
    }
}
