package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Uses the library as an application does, for example in {@code docs/develop/resilience.md}. */
class ExamplesTest {
    private final Map<String, String> directory = new HashMap<>(Map.of("alice", "10.0.0.7"));

    private String lookup(String name) throws IOException {
        String address = directory.get(name);
        if (address == null) {
            throw new IOException("connection lost");
        }
        return address;
    }

    @Test
    void lastGoodAnswerReplacesAFailedLookup() {
        VirtualTime time = new VirtualTime(1);
        Commands commands = Commands.with(time);

        Command<String, String> lookup = commands.<String, String>named("directory.lookup")
                .timeout(Duration.ofMillis(300))
                .onOwnThread()
                .idempotent()
                .fallbackToLastGood(Duration.ofMinutes(1))
                .calls(this::lookup);

        assertThat(lookup.get("alice")).isEqualTo("10.0.0.7");
        directory.clear();
        time.advance(Duration.ofSeconds(10));
        CallResult<String> result = lookup.call("alice");
        assertThat(result.value()).isEqualTo("10.0.0.7");
        assertThat(result.age()).isGreaterThanOrEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void fallbackSuppliesAValueAndKeepsItsOwnError() {
        Command<String, String> lookup = Commands.with(new VirtualTime(1))
                .<String, String>named("directory.lookup")
                .idempotent()
                .fallback(
                        (name, error) -> Optional.of(name).filter("bob"::equals).orElseThrow())
                .calls(this::lookup);

        assertThat(lookup.call("bob").source()).isEqualTo(CallResult.Source.FALLBACK);
        assertThat(catchThrowableOfType(CommandException.class, () -> lookup.get("eve"))
                        .getSuppressed())
                .hasOnlyElementsOfType(NoSuchElementException.class)
                .hasSize(1);
    }
}
