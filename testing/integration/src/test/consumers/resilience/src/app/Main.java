package app;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import synod.resilience.BreakerSettings;
import synod.resilience.Command;
import synod.resilience.Commands;
import synod.resilience.MetricsServer;
import synod.resilience.MicrometerMetrics;

/** Opens a circuit breaker, and counts the fallbacks with Micrometer. */
public final class Main {
    public static void main(String[] args) throws IOException {
        Commands commands = Commands.create();
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new MicrometerMetrics(commands).bindTo(registry);
        Command<String, String> lookup = commands.<String, String>named("lookup")
                .breaker(BreakerSettings.DEFAULT.waits(Duration.ofHours(1), Duration.ofHours(1)))
                .onOwnThread()
                .fallback((name, error) -> "unknown")
                .calls(name -> {
                    throw new IOException("down");
                });
        for (int call = 0; call < 42; call++) {
            lookup.get("alice");
        }
        MetricsServer.start(commands, new InetSocketAddress("127.0.0.1", 0)).close();
        double fallbacks = registry.get("synod.resilience.fallbacks").counters().stream()
                .mapToDouble(counter -> counter.count())
                .sum();
        System.out.println(lookup.breaker().state() + " after " + (int) fallbacks + " fallbacks");
    }
}
