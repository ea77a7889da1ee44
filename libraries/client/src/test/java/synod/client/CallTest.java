package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests and watches of the client. {@code RequestEncoderTest} checks the bytes of each request. */
final class CallTest {
    private static final Watcher IGNORING = _ -> {};
    private static final Duration TTL = Duration.ofMillis(9);

    static List<Arguments> kinds() {
        return List.of(
                arguments(CreateOptions.PERSISTENT, 15, 0),
                arguments(CreateOptions.EPHEMERAL, 15, 1),
                arguments(CreateOptions.PERSISTENT_SEQUENTIAL, 15, 2),
                arguments(CreateOptions.EPHEMERAL_SEQUENTIAL, 15, 3),
                arguments(CreateOptions.CONTAINER, 19, 4),
                arguments(CreateOptions.PERSISTENT.withTtl(TTL), 21, 5),
                arguments(CreateOptions.PERSISTENT_SEQUENTIAL.withTtl(TTL), 21, 6));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void sendsCreateOptionsAsTypeAndFlags(CreateOptions kind, int type, int flags) {
        Call<?> call = Call.create("/a", null, List.of(), kind);
        String frame = HexFormat.of().formatHex(call.frame(1));
        assertThat(frame.substring(8)).startsWith(String.format("%08x%08x", 1, type));
        String tail = String.format("%08x", flags) + (type == 21 ? String.format("%016x", TTL.toMillis()) : "");
        assertThat(frame).endsWith("ffffffff" + "00000000" + tail);
    }

    @Test
    void onlyAPersistentZnodeHasATimeToLive() {
        assertThatThrownBy(() -> CreateOptions.EPHEMERAL.withTtl(TTL)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CreateOptions.CONTAINER.withTtl(TTL)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> CreateOptions.PERSISTENT.withTtl(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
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
    void refusesInvalidPaths(String path) {
        List<Function<String, Call<?>>> calls = List.of(
                Call::read,
                Call::stat,
                Call::childNames,
                Call::data,
                Call::exists,
                Call::children,
                Call::list,
                Call::acl,
                Call::count,
                Call::sync,
                Call::delete,
                Call::removeWatches,
                each -> Call.page(each, "", 1),
                each -> Call.set(each, null),
                each -> Call.deleteRecursive(each, 1),
                each -> Call.create(each, null, AccessRule.OPEN, CreateOptions.PERSISTENT),
                Call::checkMissing,
                each -> Call.tryDelete(each, -1),
                each -> Call.watch(each, IGNORING),
                each -> Call.watchSubtree(each, IGNORING),
                each -> Call.exists(each).watchedBy(IGNORING));
        for (Function<String, Call<?>> call : calls) {
            assertThatThrownBy(() -> call.apply(path)).isInstanceOf(IllegalArgumentException.class);
            assertThat(call.apply("/").path()).isEqualTo("/");
        }
    }

    @Test
    void onlyTheNameOfASequentialZnodeCanBeEmpty() {
        assertThat(Call.create("/a/", null, AccessRule.OPEN, CreateOptions.PERSISTENT_SEQUENTIAL)
                        .path())
                .isEqualTo("/a/");
        assertThatThrownBy(() -> Call.create("/a//", null, AccessRule.OPEN, CreateOptions.PERSISTENT_SEQUENTIAL))
                .isInstanceOf(IllegalArgumentException.class);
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
