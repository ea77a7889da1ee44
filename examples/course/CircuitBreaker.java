import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Servers;
import synod.resilience.BreakerSettings;
import synod.resilience.BreakerState;
import synod.resilience.CallResult;
import synod.resilience.Command;
import synod.resilience.Commands;

/**
 * Shows a circuit breaker that opens, falls back and closes while an ensemble loses and regains its majority. Run it with
 * {@code examples/course/run CircuitBreaker}.
 */
public final class CircuitBreaker {
    private static final String PATH = "/price";

    /** Takes a directory for the servers, and their base port. */
    public static void main(String[] args) throws Exception {
        // With local reads, the last server would continue to answer for a while.
        List<String> settings = List.of("synod.reads=quorum");
        try (ThreeServers servers = new ThreeServers(Path.of(args[0]), Integer.parseInt(args[1]), id -> settings)) {
            servers.start(1, 2, 3);
            Servers first = Servers.parse(servers.address(1));
            try (Client client = Client.builder(first).sessionTimeout(Duration.ofSeconds(30)).connect()) {
                byte[] price = "42".getBytes(StandardCharsets.UTF_8);
                client.call(Call.create(PATH, price, AccessRule.OPEN, CreateOptions.PERSISTENT));
                show(servers, protectedRead(client));
            }
        }
    }

    private static Command<String, String> protectedRead(Client client) {
        Commands commands = Commands.create();
        commands.onBreakerChange(change -> System.out.println("breaker: " + change.from() + " -> " + change.to()));
        // The defaults need 20 calls and wait longer, which would make this run long.
        BreakerSettings quick =
                BreakerSettings.DEFAULT.opensAt(4, 50, 100).waits(Duration.ofSeconds(2), Duration.ofSeconds(2));
        return commands.<String, String>named("price")
                .timeout(Duration.ofSeconds(1))
                .breaker(quick)
                .fallbackToLastGood(Duration.ofMinutes(10))
                .calls(path -> new String(client.call(Call.read(path)).orElseThrow().data(), StandardCharsets.UTF_8));
    }

    private static void show(ThreeServers servers, Command<String, String> read) throws Exception {
        System.out.println("Three servers are running.");
        call(read);
        servers.kill(2, 3);
        System.out.println("Two servers are killed.");
        callUntil(BreakerState.OPEN, read);
        call(read);
        call(read);
        servers.start(2, 3);
        System.out.println("The two servers are back.");
        callUntil(BreakerState.CLOSED, read);
        call(read);
    }

    private static void callUntil(BreakerState wanted, Command<String, String> read) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (read.breaker().state() != wanted) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("the breaker is not " + wanted + " after a minute");
            }
            Thread.sleep(read.breaker().timeUntilProbe().toMillis() + 100);
            call(read);
        }
    }

    private static void call(Command<String, String> read) {
        long start = System.nanoTime();
        CallResult<String> result = read.call(PATH);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
        String tried = result.attempts() == 0 ? ", nothing sent" : "";
        System.out.println("  " + result.value() + " " + result.source() + " after " + millis + " ms" + tried);
    }
}
