package synod.server.peers;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import synod.replica.identity.links.StartHistory;

/** Starts on real files. */
final class TestStarts {
    private TestStarts() {}

    static StartHistory in(Path file, Consumer<String> onOldCopy) {
        return in(file, 0, () -> false, () -> false, onOldCopy);
    }

    static StartHistory in(
            Path file, long wallMillis, BooleanSupplier matched, BooleanSupplier excluded, Consumer<String> stops) {
        StartHistory.Owner owner = new StartHistory.Owner() {
            @Override
            public boolean isMatched() {
                return matched.getAsBoolean();
            }

            @Override
            public boolean isExcluded() {
                return excluded.getAsBoolean();
            }

            @Override
            public void onOldCopy(String cause, boolean isMarked) {
                stops.accept(cause);
            }
        };
        return new StartHistory(new StartFiles(file, Runnable::run), owner, new SecureRandom()::nextLong)
                .withNewStart(wallMillis);
    }
}
