package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.Test;

/** The meters of commands and retry policies. */
class MicrometerMetricsTest {
    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final MicrometerMetrics metrics = new MicrometerMetrics(commands);

    private RequiredSearch meter(String name, String... tags) {
        return registry.get("synod.resilience." + name).tags(tags);
    }

    @Test
    void countsAnOutage() {
        metrics.bindTo(registry);
        metrics.bindTo(registry);
        Command<String, String> read = commands.<String, String>named("db.read")
                .fallback((key, error) -> "none")
                .calls(key -> {
                    throw new IOException("connection lost");
                });
        for (int i = 0; i < 25; i++) {
            read.get("x");
        }
        time.advance(Duration.ofMinutes(1));

        assertThat(meter("attempts", "command", "db.read", "service", "db", "outcome", "failure")
                        .counter()
                        .count())
                .isEqualTo(20);
        assertThat(meter("attempts", "outcome", "short_circuited").counter().count())
                .isEqualTo(5);
        assertThat(meter("attempts", "outcome", "success").counter().count()).isZero();
        assertThat(meter("fallbacks", "result", "success").counter().count()).isEqualTo(25);
        assertThat(meter("breaker.state", "state", "open").gauge().value()).isEqualTo(1);
        assertThat(meter("breaker.state", "state", "closed").gauge().value()).isZero();
    }

    @Test
    void measuresACommandThatExistsAlready() {
        AsyncCommand<String, String> read =
                commands.<String, String>named("db.read").idempotent().starts(key -> new CompletableFuture<>());
        metrics.bindTo(registry);
        List<?> results = List.of(read.start("a"), read.start("b"));
        assertThat(meter("active").gauge().value()).isEqualTo(results.size());
        assertThat(meter("limit").gauge().value()).isEqualTo(10);
        assertThat(meter("retry.budget").gauge().value()).isEqualTo(0.2);

        time.advance(Duration.ofSeconds(1));
        assertThat(meter("latency", "outcome", "timeout").timer().totalTime(TimeUnit.SECONDS))
                .isEqualTo(2);
        assertThat(meter("retries", "result", "allowed").counter().count()).isEqualTo(1);
        assertThat(meter("retries", "result", "denied").counter().count()).isEqualTo(1);
    }

    @Test
    void countsTheRetriesOfCurator() {
        metrics.bindTo(registry);
        CuratorRetryPolicy policy = new CuratorRetryPolicy(commands, "zookeeper", new RetryForever(1));
        for (int i = 0; i < 30; i++) {
            policy.allowRetry(0, 0, (pause, unit) -> {});
        }
        assertThat(meter("attempts", "command", "zookeeper", "outcome", "failure")
                        .counter()
                        .count())
                .isEqualTo(30);
        assertThat(meter("retries", "result", "allowed").counter().count()).isEqualTo(19);
        assertThat(meter("retries", "result", "denied").counter().count()).isEqualTo(11);
        assertThat(meter("breaker.state", "state", "open").gauge().value()).isEqualTo(1);
    }

    @Test
    void guideListsAllMeters() throws IOException {
        commands.<String, String>named("db.read").calls(key -> key);
        metrics.bindTo(registry);
        List<String> listed = Pattern.compile("\\| `(synod\\.resilience\\.[a-z.]+)`")
                .matcher(Files.readString(Path.of("../../docs/develop/resilience.md")))
                .results()
                .map(row -> row.group(1))
                .toList();
        assertThat(registry.getMeters().stream()
                        .map(meter -> meter.getId().getName())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(listed);
    }
}
