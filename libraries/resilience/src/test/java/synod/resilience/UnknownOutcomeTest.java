package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The outcome of a write is unknown unless its failure proves that it had no effect. */
class UnknownOutcomeTest {
    static final List<Exception> TIMEOUTS = List.of(
            new HttpTimeoutException("request timed out"),
            new SQLTimeoutException(),
            new UncheckedIOException(new SocketTimeoutException()));
    static final List<Exception> OTHER_ERRORS = List.of(
            new IOException("connection reset"),
            new ConnectException("refused after a redirect"),
            new IllegalStateException("cannot parse the answer"),
            new CancellationException(),
            new InterruptedException());

    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);

    private CommandBuilder<String, String> pay() {
        return commands.<String, String>named("bank.pay").write();
    }

    private static CommandException failure(Command<String, String> command) {
        CommandException failure = catchThrowableOfType(CommandException.class, () -> command.get("x"));
        Thread.interrupted();
        return failure;
    }

    private static CommandException failure(CommandBuilder<String, String> builder, Exception... errors) {
        ArrayDeque<Exception> left = new ArrayDeque<>(List.of(errors));
        return failure(builder.calls(argument -> {
            throw left.size() > 1 ? left.remove() : left.element();
        }));
    }

    @Test
    void paymentOverHttpThatGetsNoAnswer() throws IOException {
        AtomicInteger payments = new AtomicInteger();
        HttpServer bank =
                HttpServer.create(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
        bank.createContext("/close", exchange -> {
            payments.incrementAndGet();
            exchange.close();
        });
        bank.createContext("/hang", exchange -> payments.incrementAndGet());
        bank.start();
        try {
            HttpClient http =
                    HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
            String address = "http://127.0.0.1:" + bank.getAddress().getPort();
            Command<HttpRequest.Builder, String> pay = commands.<HttpRequest.Builder, String>named("bank.pay")
                    .write()
                    .calls(request -> http.send(
                                    request.POST(HttpRequest.BodyPublishers.noBody())
                                            .build(),
                                    HttpResponse.BodyHandlers.ofString())
                            .body());

            CommandException lost = catchThrowableOfType(
                    CommandException.class, () -> pay.get(HttpRequest.newBuilder(URI.create(address + "/close"))));
            assertThat(payments).hasValue(1);
            assertThat(lost).hasMessage("bank.pay: failed, outcome unknown");

            CommandException late = catchThrowableOfType(
                    CommandException.class,
                    () -> pay.get(HttpRequest.newBuilder(URI.create(address + "/hang"))
                            .timeout(Duration.ofMillis(200))));
            assertThat(late)
                    .hasMessage("bank.pay: timed out, outcome unknown")
                    .hasCauseInstanceOf(HttpTimeoutException.class);
            assertThat(late.isOutcomeUnknown()).isTrue();
        } finally {
            bank.stop(0);
        }
    }

    @ParameterizedTest
    @FieldSource("TIMEOUTS")
    void timeoutsOfLibrariesAreTimeouts(Exception error) {
        assertThat(failure(pay(), error).outcome()).isEqualTo(CallOutcome.TIMEOUT);
    }

    @ParameterizedTest
    @FieldSource({"TIMEOUTS", "OTHER_ERRORS"})
    void errorProvesNothing(Exception error) {
        assertThat(failure(pay(), error).isOutcomeUnknown()).isTrue();
        assertThat(failure(commands.named("unmarked"), error).isOutcomeUnknown())
                .isTrue();
        assertThat(failure(commands.<String, String>named("read").idempotent(), error)
                        .isOutcomeUnknown())
                .isFalse();
    }

    @Test
    void interruptedThreadStartsNoWrite() {
        Command<String, String> pay = pay().calls(argument -> argument);
        Thread.currentThread().interrupt();
        assertThat(failure(pay)).hasMessage("bank.pay: cancelled");
    }

    @Test
    void refusalsAreProofs() {
        ArrayDeque<Exception> errors = new ArrayDeque<>(List.of(
                new BadRequestException("no such account"),
                new RefusedException("busy", Duration.ZERO),
                new ConnectException(),
                new IOException("connection reset")));
        Command<String, String> pay = pay().notExecutedIf(ConnectException.class::isInstance)
                .calls(argument -> {
                    throw errors.remove();
                });
        for (int i = 0; i < 3; i++) {
            assertThat(failure(pay).isOutcomeUnknown()).isFalse();
        }
        assertThat(failure(pay).isOutcomeUnknown()).isTrue();
        Breakers.open(pay);
        assertThat(failure(pay).isOutcomeUnknown()).isFalse();
    }

    @Test
    void refusalBeforeOrAfterALostAnswerDoesNotHideIt() {
        IOException lost = new IOException("connection reset");
        CommandException before = failure(pay().idempotent(), new RefusedException("busy", Duration.ZERO), lost);
        assertThat(before)
                .hasMessage("bank.pay: failed, outcome unknown (2 attempts)")
                .hasCause(lost);
        CommandException after = failure(
                commands.<String, String>named("shop.order").write().idempotent(),
                lost,
                new BadRequestException("exists"));
        assertThat(after)
                .hasMessage("shop.order: failed, outcome unknown (2 attempts)")
                .hasCause(lost);
    }

    @Test
    void refusalOfANestedCommandProvesNothing() {
        Command<String, String> mail =
                commands.<String, String>named("mail.send").calls(argument -> argument);
        Breakers.open(mail);
        assertThat(failure(pay().calls(mail::get)).isOutcomeUnknown()).isTrue();
    }

    @Test
    void outerCommandKeepsAnUnknownOutcome() {
        CommandException inner = failure(pay(), new IOException("connection reset"));
        assertThat(failure(commands.<String, String>named("page").idempotent(), new IllegalStateException(inner))
                        .isOutcomeUnknown())
                .isTrue();
    }

    @Test
    void writeThatItsLibraryCancelsFailsWithAnUnknownOutcome() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<CallResult<String>> result =
                pay().starts(argument -> answer).start("x");
        answer.cancel(true);
        assertThat(result.handle((value, error) -> error).join()).hasMessage("bank.pay: cancelled, outcome unknown");
    }
}
