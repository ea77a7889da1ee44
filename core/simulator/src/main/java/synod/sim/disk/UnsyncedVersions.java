package synod.sim.disk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Versions of a sector, or of a file's size, since the last fsync. Version 0 is durable. Each later version has the number of
 * the operation that wrote it.
 */
final class UnsyncedVersions<T> {
    private final List<@Nullable T> versions;
    private long[] operations;
    private boolean isBelievedClean;

    UnsyncedVersions(@Nullable T durable) {
        versions = new ArrayList<>(2);
        versions.add(durable);
        operations = new long[2];
    }

    private UnsyncedVersions(UnsyncedVersions<T> other) {
        versions = new ArrayList<>(other.versions);
        operations = other.operations.clone();
        isBelievedClean = other.isBelievedClean;
    }

    UnsyncedVersions<T> copy() {
        return new UnsyncedVersions<>(this);
    }

    void add(long operation, @Nullable T version) {
        if (versions.size() == operations.length) {
            operations = Arrays.copyOf(operations, 2 * operations.length);
        }
        operations[versions.size()] = operation;
        versions.add(version);
        isBelievedClean = false;
    }

    /** Replaces the newest version without an operation, as damage does. */
    void replaceNewest(@Nullable T version) {
        versions.set(versions.size() - 1, version);
    }

    int size() {
        return versions.size();
    }

    @Nullable
    T version(int index) {
        return versions.get(index);
    }

    long operation(int index) {
        return operations[index];
    }

    /** Marks this as clean after a failed fsync: the page cache believes that it is durable, so no later fsync writes it. */
    void believeClean() {
        isBelievedClean = true;
    }

    boolean isBelievedClean() {
        return isBelievedClean;
    }
}
