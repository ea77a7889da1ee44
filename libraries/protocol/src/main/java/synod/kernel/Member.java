package synod.kernel;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Voter of a membership.
 *
 * @param priority the voter with the highest priority waits for the shortest time before it starts an election. The
 *     priority only changes waiting times; it never overrides a ballot
 */
public record Member(NodeId id, int priority) {
    // Java would build the implicit methods at run time, which delays each start.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Member that && id.equals(that.id) && priority == that.priority;
    }

    @Override
    public int hashCode() {
        return Objects.hash(id, priority);
    }
}
