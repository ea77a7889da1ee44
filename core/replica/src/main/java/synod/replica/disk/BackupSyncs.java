package synod.replica.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.replica.Node;

/**
 * The backups that wait until this server has all acknowledged writes. A node keeps a question until a quorum answers it, so there is only
 * one at a time, however many callers come and give up.
 */
final class BackupSyncs {
    private final Backups.Inputs inputs;
    private final Supplier<? extends @Nullable Node> replica;

    /** The callers that came before the open question. */
    private final List<Consumer<Boolean>> covered = new ArrayList<>();

    private final List<Consumer<Boolean>> later = new ArrayList<>();

    /** The node that has the open question; null if there is none. */
    private @Nullable Node asked;

    BackupSyncs(Backups.Inputs inputs, Supplier<? extends @Nullable Node> replica) {
        this.inputs = inputs;
        this.replica = replica;
    }

    /** See {@link Backups#sync}. */
    Runnable sync(Consumer<Boolean> then) {
        later.add(then);
        ask();
        return () -> {
            if (covered.remove(then) || later.remove(then)) {
                then.accept(false);
            }
        };
    }

    private void ask() {
        Node node = replica.get();
        if (node != null && !node.equals(asked) && !later.isEmpty()) {
            asked = node;
            covered.addAll(later);
            later.clear();
            inputs.take("backup sync", 0, running -> running.sync(this::onSynced));
        }
    }

    private void onSynced() {
        List<Consumer<Boolean>> done = List.copyOf(covered);
        covered.clear();
        asked = null;
        done.forEach(then -> then.accept(true));
        ask();
    }

    /** Fails all callers, because their question has ended with its node. */
    void onGivenUp() {
        List<Consumer<Boolean>> all = new ArrayList<>(covered);
        all.addAll(later);
        covered.clear();
        later.clear();
        asked = null;
        all.forEach(then -> then.accept(false));
    }
}
