package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A call sees the state of its caller only on request, and never that of another caller. */
@Timeout(120)
class CallerContextTest {
    private static final ThreadLocal<String> USER = new InheritableThreadLocal<>();

    private boolean isDown;

    @AfterEach
    void forgetUser() {
        USER.remove();
    }

    private static <R> CommandBuilder<String, R> onOwnThread() {
        return Commands.create()
                .<String, R>named("who")
                .timeout(Duration.ofMinutes(1))
                .onOwnThread();
    }

    @Test
    void workersAndTimersInheritNoVariable() throws Exception {
        USER.set("ann");
        assertThat(onOwnThread().calls(unused -> String.valueOf(USER.get())).get(""))
                .isEqualTo("null");
        FutureTask<String> onTimer = new FutureTask<>(USER::get);
        Environment.system().schedule(0, onTimer);
        assertThat(onTimer.get()).isNull();
    }

    @Test
    void workersInheritNoClassLoader() throws Exception {
        Command<String, Object> command =
                onOwnThread().calls(unused -> Thread.currentThread().getContextClassLoader());
        FutureTask<Object> call = new FutureTask<>(() -> command.get(""));
        Thread caller = new Thread(call);
        caller.setContextClassLoader(new ClassLoader() {});
        caller.start();
        assertThat(call.get()).isSameAs(Thread.currentThread().getContextClassLoader());
    }

    @Test
    void workersInheritNoSubject() {
        Command<String, Object> command = onOwnThread().calls(unused -> String.valueOf(Subject.current()));
        assertThat(Subject.callAs(new Subject(), () -> command.get(""))).isEqualTo("null");
    }

    @Test
    void ownThreadSeesThePropagatedValueOfEachCaller() {
        Command<String, Object> command =
                onOwnThread().propagate(ContextPropagator.of(USER)).calls(unused -> String.valueOf(USER.get()));
        for (String user : List.of("ann", "bob")) {
            USER.set(user);
            assertThat(command.get("")).isEqualTo(user);
            assertThat(USER.get()).isEqualTo(user);
        }
        USER.remove();
        assertThat(command.get("")).isEqualTo("null");
    }

    @Test
    void retryAndFallbackSeeTheContextFromTheStartOfTheCall() {
        VirtualTime time = new VirtualTime(1);
        List<String> seen = new ArrayList<>();
        AsyncCommand<String, String> command = Commands.with(time)
                .<String, String>named("who")
                .idempotent()
                .propagate(ContextPropagator.of(USER))
                .fallback((unused, error) -> USER.get() + " " + error.getCause())
                .starts(unused -> {
                    seen.add(USER.get());
                    throw new IOException();
                });
        USER.set("ann");
        CompletableFuture<CallResult<String>> result = command.start("");
        USER.set("bob");
        time.advance(Duration.ofSeconds(1));
        assertThat(result.join().value()).isEqualTo("ann java.io.IOException");
        assertThat(seen).hasSizeGreaterThan(1).containsOnly("ann");
        assertThat(USER.get()).isEqualTo("bob");
    }

    /** Answers with the name of the user, while the service is up. */
    private Command<String, String> withLastGood(ContextPropagator propagator, Supplier<String> user) {
        return Commands.with(new VirtualTime(1))
                .<String, String>named("account")
                .propagate(propagator)
                .fallbackToLastGood(Duration.ofMinutes(1))
                .calls(_ -> {
                    if (isDown) {
                        throw new IOException("down");
                    }
                    return "account of " + user.get();
                });
    }

    private void assertOnlyAnnGetsHerAnswer(Command<String, String> command, Consumer<String> logIn) {
        logIn.accept("ann");
        assertThat(command.get("mine")).isEqualTo("account of ann");
        isDown = true;
        logIn.accept("bob");
        assertThatThrownBy(() -> command.get("mine")).hasRootCauseMessage("down");
        logIn.accept(new String("ann".toCharArray()));
        assertThat(command.get("mine")).isEqualTo("account of ann");
    }

    @Test
    void lastGoodAnswerGoesOnlyToItsUser() {
        Command<String, String> command = withLastGood(ContextPropagator.of(USER), USER::get);
        assertOnlyAnnGetsHerAnswer(command, USER::set);
        USER.remove();
        assertThatThrownBy(() -> command.get("mine")).hasRootCauseMessage("down");
    }

    @Test
    void mapThatAThreadFillsAnewIsAnotherContext() {
        Map<String, String> reused = new HashMap<>();
        assertOnlyAnnGetsHerAnswer(
                withLastGood(
                        ContextPropagator.keyedBy(() -> reused, () -> task -> task),
                        () -> String.valueOf(reused.get("user"))),
                user -> reused.put("user", user));
    }

    @Test
    void holderWithoutEqualsGetsNoLastGoodAnswer() {
        AtomicReference<String> holder = new AtomicReference<>("ann");
        Command<String, String> command = withLastGood(
                ContextPropagator.keyedBy(() -> holder, () -> task -> task), () -> String.valueOf(holder.get()));
        assertThat(command.get("mine")).isEqualTo("account of ann");
        isDown = true;
        holder.set("bob");
        assertThatThrownBy(() -> command.get("mine")).hasStackTraceContaining("AtomicReference, which has no equals");
    }

    @Test
    void answerThatArrivesLaterBelongsToTheUserWhoAsked() {
        VirtualTime time = new VirtualTime(1);
        CompletableFuture<String> answer = new CompletableFuture<>();
        AsyncCommand<String, String> command = Commands.with(time)
                .<String, String>named("account")
                .propagate(ContextPropagator.of(USER))
                .fallbackToLastGood(Duration.ofMinutes(1))
                .starts(_ -> isDown ? CompletableFuture.failedFuture(new IOException("down")) : answer);
        USER.set("ann");
        assertThat(command.start("mine")).isNotDone();
        USER.set("bob");
        answer.complete("account of ann");
        isDown = true;
        assertThatThrownBy(() -> command.get("mine")).hasRootCauseMessage("down");
        USER.set("ann");
        assertThat(command.get("mine")).isEqualTo("account of ann");
    }

    @Test
    void propagatorOfTheApplicationMustSayIfAnswersDependOnIt() {
        ContextPropagator opaque = () -> task -> task;
        assertThatThrownBy(() -> withLastGood(opaque, USER::get)).hasMessageContaining("ContextPropagator.keyedBy");
        Command<String, String> traced = withLastGood(ContextPropagator.shared(opaque), () -> "all");
        USER.set("first trace");
        assertThat(traced.get("mine")).isEqualTo("account of all");
        isDown = true;
        USER.set("second trace");
        assertThat(traced.get("mine")).isEqualTo("account of all");
    }

    @Test
    void propagatorThatDropsItsTaskFailsTheCall() {
        Command<String, Object> command =
                onOwnThread().propagate(() -> task -> () -> {}).calls(argument -> argument);
        assertThatThrownBy(() -> command.get("")).hasRootCauseMessage("a ContextPropagator has not run its task");
        assertThat(command.parts().permits().running()).isZero();
    }
}
