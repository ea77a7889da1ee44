package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests and watches of the client. {@code RequestEncoderTest} checks the bytes of each request. */
final class CallTest {
    private static final Watcher IGNORING = _ -> {};

    @ParameterizedTest
    @CsvSource({
        "false, false, false, 0, 15, 0",
        "true, false, false, 0, 15, 1",
        "false, true, false, 0, 15, 2",
        "true, true, false, 0, 15, 3",
        "false, false, true, 0, 19, 4",
        "false, false, false, 9, 21, 5",
        "false, true, false, 9, 21, 6"
    })
    void sendsCreateOptionsAsTypeAndFlags(boolean e, boolean s, boolean c, long ttl, int type, int flags) {
        Call<?> call = Call.create("/a", null, List.of(), new CreateOptions(e, s, c, ttl));
        String frame = HexFormat.of().formatHex(call.frame(1));
        assertThat(frame.substring(8)).startsWith(String.format("%08x%08x", 1, type));
        String tail = String.format("%08x", flags) + (ttl == 0 ? "" : String.format("%016x", ttl));
        assertThat(frame).endsWith("ffffffff" + "00000000" + tail);
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, true, 0",
        "true, false, false, 5",
        "false, false, true, 5",
        "false, true, true, 0",
        "false, false, false, -1"
    })
    void refusesContradictoryOptions(boolean e, boolean s, boolean c, long ttl) {
        assertThatThrownBy(() -> new CreateOptions(e, s, c, ttl)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void acceptsOnlyWritesInAMulti() {
        assertThatThrownBy(() -> Call.multi(List.of(Call.count("/a")))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void refusesWritesThatAMultiCannotHold() {
        for (Call<?> part : List.of(Call.multi(List.of()), Call.setAcl("/a", AccessRule.OPEN, -1))) {
            assertThatThrownBy(() -> Call.multi(List.of(part))).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "/a/", "/a//b", "/a/..", "/a\0", "/a\ud800"})
    void refusesInvalidPathsThatWouldPassAsMissing(String path) {
        List<Function<String, Call<?>>> calls = List.of(
                Call::read,
                Call::stat,
                Call::childNames,
                Call::checkMissing,
                each -> Call.tryDelete(each, -1),
                each -> Call.watch(each, IGNORING),
                each -> Call.watchSubtree(each, IGNORING),
                each -> Call.exists(each, false).watchedBy(IGNORING));
        for (Function<String, Call<?>> call : calls) {
            assertThatThrownBy(() -> call.apply(path)).isInstanceOf(IllegalArgumentException.class);
            assertThat(call.apply("/").path()).isEqualTo("/");
        }
    }

    @Test
    void keepsItsOwnCopyOfTheData() {
        byte[] data = {1};
        Call<?> call = Call.multi(
                List.of(Call.set("/a", data), Call.create("/b", data, AccessRule.OPEN, CreateOptions.PERSISTENT)));
        byte[] before = call.frame(1);
        data[0] = 2;
        assertThat(call.frame(1)).isEqualTo(before);
    }

    @Test
    void setsWatchesAgainBelowTheChroot() {
        RegisteredWatches relative = new RegisteredWatches();
        RegisteredWatches absolute = new RegisteredWatches();
        for (WatchList list : WatchList.values()) {
            relative.add(list, "/", IGNORING);
            relative.add(list, "/" + list, IGNORING);
            absolute.add(list, "/solr", IGNORING);
            absolute.add(list, "/solr/" + list, IGNORING);
        }
        assertThat(Call.restore(7, relative.batches(0, 1_000).getFirst())
                        .below(new Chroot("/solr"))
                        .frame(1))
                .isEqualTo(
                        Call.restore(7, absolute.batches(0, 1_000).getFirst()).frame(1));
    }

    @Test
    void forgetsOneShotWatchesAfterTheirEvent() {
        RegisteredWatches watches = new RegisteredWatches();
        for (WatchList list : WatchList.values()) {
            watches.add(list, "/a", IGNORING);
        }
        watches.fire(new Event(Event.Kind.CHILDREN_CHANGED, "/a", 1));
        assertThat(watches.paths(WatchList.CHILDREN)).isEmpty();
        assertThat(watches.paths(WatchList.DATA)).containsExactly("/a");
        watches.fire(new Event(Event.Kind.DATA_CHANGED, "/a", 1));
        assertThat(watches.paths(WatchList.DATA)).isEmpty();
        assertThat(watches.paths(WatchList.EXISTS)).isEmpty();
        assertThat(watches.paths(WatchList.PERSISTENT)).containsExactly("/a");
        assertThat(watches.paths(WatchList.RECURSIVE)).containsExactly("/a");
    }
}
