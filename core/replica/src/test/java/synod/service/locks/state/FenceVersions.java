package synod.service.locks.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/** Fences that are only numbers. Each exclusive holder must have an odd version that no other holder has had. */
final class FenceVersions implements LockFences {
    private final Map<Bytes, Integer> versions = new HashMap<>();
    private final Map<Bytes, LockHold> holders = new HashMap<>();
    private final Set<Object> used = new HashSet<>();

    @Override
    public void onChange(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {
        if (versions.containsKey(lock)) {
            versions.merge(lock, isHeld && version(lock) % 2 == 1 ? 2 : 1, Integer::sum);
        } else if (isWanted) {
            versions.put(lock, 1);
        }
    }

    @Override
    public int version(Bytes lock) {
        return versions.getOrDefault(lock, -1);
    }

    /** Compares the versions with the state of the locks. */
    void check(LockTable table) {
        versions.forEach((lock, version) -> {
            LockNode node = table.node(lock);
            @Nullable LockHold holder = node == null ? null : node.lock().writer();
            assertThat(version % 2 == 1)
                    .as("version %d of %s is odd", version, holder)
                    .isEqualTo(holder != null);
            LockHold before = holder == null ? holders.remove(lock) : holders.put(lock, holder);
            if (holder != null && !holder.equals(before)) {
                assertThat(used.add(lock + " " + version))
                        .as("version %d is new", version)
                        .isTrue();
            }
        });
    }
}
