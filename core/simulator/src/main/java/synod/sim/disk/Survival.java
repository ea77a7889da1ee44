package synod.sim.disk;

import org.jspecify.annotations.Nullable;

/** Decides at a power loss which version of each changed sector, size and name is durable. */
final class Survival {
    private final CrashStyle style;
    private final Chance chance;
    private final long torn;

    /** @param operations the numbers of all operations without a later fsync, ascending */
    Survival(CrashStyle style, Chance chance, long[] operations) {
        this.style = style;
        this.chance = chance;
        this.torn = style == CrashStyle.TORN && operations.length > 0
                ? operations[chance.below(operations.length)]
                : Long.MAX_VALUE;
    }

    /** Returns the durable version of {@code history}. */
    <T> @Nullable T choose(UnsyncedVersions<T> history) {
        int newest = history.size() - 1;
        return history.version(
                switch (style) {
                    case LOST -> 0;
                    case KEPT -> newest;
                    case REORDERED -> chance.below(newest + 1);
                    case TORN -> newestUpTo(history, newest);
                });
    }

    /** Decides if an operation is durable. */
    boolean happened(long operation) {
        return switch (style) {
            case LOST -> false;
            case KEPT -> true;
            case REORDERED -> chance.below(2) == 1;
            case TORN -> operation < torn || (operation == torn && chance.below(2) == 1);
        };
    }

    private <T> int newestUpTo(UnsyncedVersions<T> history, int newest) {
        for (int version = newest; version > 0; version--) {
            if (happened(history.operation(version))) {
                return version;
            }
        }
        return 0;
    }
}
