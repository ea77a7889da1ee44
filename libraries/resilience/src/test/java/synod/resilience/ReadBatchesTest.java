package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.resilience.CallResult.Source;

/** Batches of reads, in virtual time. */
class ReadBatchesTest {
    private static final Duration WINDOW = Duration.ofMillis(1);

    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);
    private final List<List<String>> sent = new ArrayList<>();
    private final CompletableFuture<List<BatchItem<String>>> answer = new CompletableFuture<>();
    private final ReadBatches<String, String> batches = new ReadBatches<>(
            commands.<List<String>, List<BatchItem<String>>>named("batch").starts(keys -> {
                sent.add(keys);
                return answer;
            }),
            String::length,
            value -> value);
    private int register;

    /** A read of a register that only grows, with the values of the register at the start and at the end of the read. */
    private record Read(int atStart, CallResult<Integer> result, int atEnd) {
        boolean isLinearizable() {
            return atStart <= result.value() && result.value() <= atEnd;
        }
    }

    private void within(int millis, Runnable task) {
        time.schedule((long) (time.random() * millis * 1_000_000), task);
    }

    private CompletableFuture<Integer> readRegister() {
        CompletableFuture<Integer> reply = new CompletableFuture<>();
        within(3, () -> {
            int value = register;
            within(3, () -> reply.complete(value));
        });
        return reply;
    }

    private List<Read> history(Supplier<CompletableFuture<CallResult<Integer>>> read) {
        List<Read> reads = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            within(200, () -> register++);
            within(200, () -> {
                int atStart = register;
                var unused = read.get().thenAccept(result -> reads.add(new Read(atStart, result, register)));
            });
        }
        time.advance(Duration.ofSeconds(1));
        assertThat(reads).hasSize(500).anyMatch(each -> each.result().source() == Source.JOINED);
        return reads;
    }

    @Test
    void r36_readsThatJoinABatchAreLinearizable() {
        ReadBatches<String, Integer> before = new ReadBatches<>(
                commands.<List<String>, List<BatchItem<Integer>>>named("before")
                        .starts(keys -> readRegister().thenApply(value -> List.of(new BatchItem.Found<>(value)))),
                String::length,
                value -> value);
        assertThat(history(() -> before.start("x"))).allMatch(Read::isLinearizable);

        // The same check finds old values if reads join calls that have left.
        AsyncCommand<String, Integer> after = commands.<String, Integer>named("after")
                .joinEqualReads(value -> value)
                .starts(key -> readRegister());
        assertThat(history(() -> after.start("x"))).anyMatch(read -> !read.isLinearizable());
    }

    @Test
    void r38_eachReadHasItsOwnResult() {
        List<CompletableFuture<CallResult<String>>> results = new ArrayList<>();
        List<BatchItem<String>> items = new ArrayList<>();
        Map<Integer, Exception> errors = Map.of(5, new IOException("NoNode"), 77, new IOException("NoAuth"));
        for (int i = 0; i < 128; i++) {
            results.add(batches.start("/" + i));
            items.add(errors.containsKey(i) ? new BatchItem.Failed<>(errors.get(i)) : new BatchItem.Found<>("/" + i));
        }
        time.advance(WINDOW);
        assertThat(sent)
                .containsExactly(IntStream.range(0, 128).mapToObj(i -> "/" + i).toList());
        answer.complete(items);
        assertThat(results).allMatch(CompletableFuture::isDone);
        for (int i = 0; i < 128; i++) {
            if (errors.containsKey(i)) {
                assertThatThrownBy(results.get(i)::join).cause().isSameAs(errors.get(i));
            } else {
                assertThat(results.get(i).join().value()).isEqualTo("/" + i);
            }
        }
    }

    @Test
    void batchIsLimitedInKeysAndBytes() {
        for (int i = 0; i < 129; i++) {
            assertThat(batches.start("/" + i)).isNotDone();
        }
        time.advance(WINDOW);
        for (String letter : List.of("a", "b", "a", "c")) {
            assertThat(batches.start(letter.repeat(128 * 1024))).isNotDone();
        }
        time.advance(WINDOW);
        assertThat(sent).extracting(List::size).containsExactly(128, 1, 2, 1);
    }

    @Test
    void callersThatGiveUpDoNotAffectTheOthers() throws Exception {
        CompletableFuture<CallResult<String>> hurried = commands.within(Duration.ofMillis(5), () -> batches.start("x"));
        assertThat(commands.within(WINDOW, () -> batches.start("y"))).isCompletedExceptionally();
        batches.start("x").cancel(true);
        CompletableFuture<CallResult<String>> patient = batches.start("x");
        time.advance(Duration.ofMillis(10));
        answer.complete(List.of(new BatchItem.Found<>("good")));
        assertThatThrownBy(hurried::join).hasRootCauseMessage("batch: timed out");
        assertThat(patient).isCompletedWithValue(new CallResult<>("good", Source.JOINED, Duration.ZERO, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostOrIncompleteAnswerFailsAllReads(boolean isLost) {
        List<CompletableFuture<CallResult<String>>> results = List.of(batches.start("x"), batches.start("y"));
        time.advance(WINDOW);
        if (isLost) {
            answer.completeExceptionally(new IOException("lost"));
        } else {
            answer.complete(List.of(new BatchItem.Found<>("one")));
        }
        assertThat(results).allMatch(CompletableFuture::isDone);
        results.forEach(result -> assertThatThrownBy(result::join).hasCauseInstanceOf(CommandException.class));
    }

    @Test
    void refusesWritesAndCommandsThatJoin() {
        for (CommandBuilder<List<String>, List<BatchItem<String>>> builder : List.of(
                commands.<List<String>, List<BatchItem<String>>>named("write").write(),
                commands.<List<String>, List<BatchItem<String>>>named("join").joinEqualReads(items -> items))) {
            assertThatThrownBy(() -> new ReadBatches<>(builder.starts(keys -> answer), String::length, value -> value))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
