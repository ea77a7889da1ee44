package synod.resilience;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Exports the metrics of all commands and retry policies through Micrometer, also of those that the application creates later. The
 * application must have {@code io.micrometer:micrometer-core}.
 *
 * <pre>{@code
 * new MicrometerMetrics(commands).bindTo(registry);
 * }</pre>
 *
 * <p>{@code docs/develop/resilience.md} lists the meters. The tags {@code outcome} and {@code state} are a {@link CallOutcome} and a
 * {@link BreakerState} in lower case. The {@code result} of a retry is {@code allowed} or {@code denied}. That of a fallback is {@code
 * success}, {@code failure} or {@code rejected}.
 */
public final class MicrometerMetrics implements MeterBinder {
    private static final String PREFIX = "synod.resilience.";

    private final Commands commands;
    private final Set<MeterRegistry> registries = Collections.newSetFromMap(new WeakHashMap<>());

    /** Creates a binder. */
    public MicrometerMetrics(Commands commands) {
        this.commands = commands;
    }

    /** Registers the meters, and counts events from now on. A second call with the same registry has no effect. */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (registries.add(registry)) {
            commands.onEachSource(source -> bind(source, registry));
        }
    }

    private static void bind(CallSource source, MeterRegistry registry) {
        Tags tags = Tags.of("command", source.name(), "service", source.service());
        source.stats().add(new Events(registry, tags, source.permits() != null));
        Gauge.builder(PREFIX + "retry.budget", source.budget(), RetryBudget::left)
                .description("Retries that the calls of the service have earned and not used")
                .tags(tags)
                .register(registry);
        Breaker breaker = source.breaker();
        if (breaker != null) {
            for (BreakerState state : BreakerState.values()) {
                Gauge.builder(PREFIX + "breaker.state", breaker, own -> own.state() == state ? 1 : 0)
                        .description("1 for the present state of the circuit breaker, otherwise 0")
                        .tags(tags.and("state", label(state)))
                        .register(registry);
            }
        }
        CallPermits permits = source.permits();
        if (permits != null) {
            Gauge.builder(PREFIX + "active", permits, CallPermits::running)
                    .description("Attempts that hold a permit")
                    .tags(tags)
                    .register(registry);
            Gauge.builder(PREFIX + "limit", permits, CallPermits::limit)
                    .description("Number of permits")
                    .tags(tags)
                    .register(registry);
        }
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** The counters and timers of one source. All exist from the start, so that a rate shows the first event too. */
    private static final class Events implements CommandStats.Listener {
        private final Map<CallOutcome, Counter> attempts = new EnumMap<>(CallOutcome.class);
        private final Map<CallOutcome, Timer> latencies = new EnumMap<>(CallOutcome.class);
        private final Map<CommandStats.Counter, Counter> counters = new EnumMap<>(CommandStats.Counter.class);
        private final MeterRegistry registry;

        Events(MeterRegistry registry, Tags tags, boolean isCommand) {
            this.registry = registry;
            for (CallOutcome outcome : CallOutcome.values()) {
                Tags own = tags.and("outcome", label(outcome));
                attempts.put(outcome, counter("attempts", "Attempts, also those that were not allowed to start", own));
                if (isCommand && outcome.isCounted()) {
                    latencies.put(
                            outcome,
                            Timer.builder(PREFIX + "latency")
                                    .description("Duration of attempts")
                                    .tags(own)
                                    .register(registry));
                }
            }
            String retries = "Retries that were wanted";
            counters.put(CommandStats.Counter.RETRIES, counter("retries", retries, tags.and("result", "allowed")));
            counters.put(
                    CommandStats.Counter.RETRIES_DENIED, counter("retries", retries, tags.and("result", "denied")));
            if (isCommand) {
                counters.put(CommandStats.Counter.HEDGES, counter("hedges", "Reads sent to a second server", tags));
                addFallbacks(CommandStats.Counter.FALLBACK_SUCCESS, tags.and("result", "success"));
                addFallbacks(CommandStats.Counter.FALLBACK_FAILURE, tags.and("result", "failure"));
                addFallbacks(CommandStats.Counter.FALLBACK_REJECTION, tags.and("result", "rejected"));
            }
        }

        private void addFallbacks(CommandStats.Counter event, Tags tags) {
            counters.put(event, counter("fallbacks", "Calls that needed their fallback", tags));
        }

        private Counter counter(String name, String description, Tags tags) {
            return Counter.builder(PREFIX + name)
                    .description(description)
                    .tags(tags)
                    .register(registry);
        }

        @Override
        public void onCount(CommandStats.Counter event) {
            increment(counters, event);
        }

        @Override
        public void onOutcome(CallOutcome outcome) {
            increment(attempts, outcome);
        }

        private static <K> void increment(Map<K, Counter> meters, K key) {
            Counter counter = meters.get(key);
            if (counter != null) {
                counter.increment();
            }
        }

        @Override
        public void onLatency(CallOutcome outcome, long nanos) {
            Timer timer = latencies.get(outcome);
            if (timer != null) {
                timer.record(nanos, TimeUnit.NANOSECONDS);
            }
        }
    }
}
