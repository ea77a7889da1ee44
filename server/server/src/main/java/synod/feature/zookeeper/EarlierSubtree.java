package synod.feature.zookeeper;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.LogReplay;
import synod.service.zookeeper.commands.ZnodeChange;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.service.zookeeper.restore.SavedZnode;
import synod.tree.Paths;

/** Finds a subtree as it was at a time or a zxid, and as it is now. */
final class EarlierSubtree implements History.Reader {
    private static final int HIDDEN_BYTES = 100;

    /** A subtree after the transaction with a zxid. */
    record Copy(long zxid, Map<String, SavedZnode> znodes, long bytes) {}

    private final Bytes root;
    private final long atZxid;
    private final long atMillis;

    /** The paths that the reader has lost after the wanted moment. */
    private final Set<String> hidden = new HashSet<>();

    private long hiddenBytes;
    private @Nullable Copy present;
    private @Nullable Copy earlier;

    /** The copy from the running period, which is not proved yet. */
    private @Nullable Copy taken;

    /** True if the running period has begun at or before the wanted moment. */
    private boolean isEarly;

    /** True if the running period has passed the wanted moment. */
    private boolean isPast;

    /** @param at a zxid with {@code 0x}, or a time in milliseconds since 1970 */
    EarlierSubtree(Bytes root, String at) {
        if (!at.matches("0x[0-7]?[0-9a-fA-F]{1,15}|[0-9]{1,15}")) {
            throw new IllegalArgumentException("at must be a zxid such as 0x1a, or a time in milliseconds since 1970");
        }
        this.root = root;
        this.atZxid = at.startsWith("0x") ? Long.parseLong(at.substring(2), 16) : Long.MAX_VALUE;
        this.atMillis = at.startsWith("0x") ? Long.MAX_VALUE : Long.parseLong(at);
    }

    @Override
    public void onPeriod(long baseMillis) {
        taken = null;
        isPast = false;
        isEarly = atZxid == Long.MAX_VALUE && baseMillis <= atMillis;
    }

    @Override
    public void onTurn(ZooKeeperState state, long timeMillis) {
        if (isPast) {
            return;
        }
        isEarly |= state.zxid() <= atZxid && timeMillis <= atMillis;
        isPast = state.zxid() >= atZxid || timeMillis > atMillis;
        if (isPast && isEarly) {
            taken = copy(state);
        }
    }

    private Copy copy(ZooKeeperState state) {
        Map<String, SavedZnode> znodes = SavedZnode.subtree(state.tree(), root);
        long bytes = znodes.entrySet().stream()
                .mapToLong(each -> SavedZnode.OVERHEAD_BYTES
                        + 2L * each.getKey().length()
                        + each.getValue().length())
                .sum();
        return new Copy(state.zxid(), znodes, bytes);
    }

    @Override
    public void onChange(ZnodeChange change) {
        // The copies have the result of all changes.
    }

    @Override
    public void onHidden(Bytes path) {
        if (isPast && hidden.add(Paths.text(path))) {
            hiddenBytes += HIDDEN_BYTES + path.length();
        }
    }

    @Override
    public long bytes() {
        return hiddenBytes + bytes(present) + bytes(earlier == null ? taken : earlier);
    }

    private static long bytes(@Nullable Copy copy) {
        return copy == null ? 0 : copy.bytes;
    }

    @Override
    public boolean onProved(LogReplay.Result period) {
        if (present == null) {
            present = copy(period.state());
        }
        if (isEarly || (atZxid != Long.MAX_VALUE && period.baseZxid() <= atZxid)) {
            earlier = taken == null ? copy(period.state()) : taken;
        }
        return earlier == null;
    }

    /** Returns true if the wanted zxid has not been reached yet. */
    boolean isAhead() {
        return atZxid != Long.MAX_VALUE && atZxid > present().zxid;
    }

    Copy present() {
        return Objects.requireNonNull(present);
    }

    /** Returns null if the history does not reach the wanted moment. */
    @Nullable
    Copy earlier() {
        return earlier;
    }

    /** Returns true if the reader has lost the permission for a znode since the wanted moment. */
    boolean isHidden(String path) {
        return hidden.contains(path);
    }
}
