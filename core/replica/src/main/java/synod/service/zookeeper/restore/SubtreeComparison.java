package synod.service.zookeeper.restore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.service.zookeeper.access.InheritedAcls;
import synod.service.zookeeper.restore.RestoreStep.Action;
import synod.tree.Acl;
import synod.tree.Lifetime;

/**
 * Finds the writes that make a subtree equal to saved znodes. It has only one znode and its ancestors in memory. The writes depend only
 * on the two states, so a new comparison completes an interrupted restore.
 *
 * <p>An access list can forbid the writes, for example those of its children. The client then adds an entry for itself, and sets
 * the saved list at the end. That can take away its permission admin, so a stage must begin only after the previous one has
 * succeeded.
 */
final class SubtreeComparison {
    /** The order of the writes. All that frees room comes before all that takes room, so that a quota allows each step. */
    enum Stage {
        OPEN,
        DELETE,
        SHRINK,
        GROW,
        SEQUENCE,
        /** A closed parent can hide its children from a repetition, so they must be complete before. */
        LISTS;

        boolean hasChildrenFirst() {
            return this == DELETE || this == LISTS;
        }
    }

    /** The relation between the saved and the present lifetime of a znode. No write changes a lifetime. */
    enum Kind {
        SAME,
        /** The znode is deleted and created again, with all znodes below it. */
        REPLACED,
        /** It would be replaced, but has an ephemeral znode below it. */
        PINNED
    }

    /**
     * The two states of a znode.
     *
     * @param isLate true if another client has changed it since the preview
     */
    record Pair(
            String path,
            @Nullable SavedZnode saved,
            @Nullable SavedZnode present,
            Kind kind,
            boolean isLate) {}

    /** Receives the result. The steps of a znode come after those of its children. */
    interface Sink {
        /** @param isLate true if the step undoes a change that the preview did not know */
        void onStep(Stage stage, RestoreStep step, boolean isLate);

        /** The counter of a znode should have this number before its children are created. A quota has room for a mark then. */
        default void onEarlyMark(String path, int number) {}

        /** A step adds this much memory to the tree, or frees it if the number is negative. */
        default void onGrowth(long bytes) {}

        void onKept(KeptZnode kept);

        /** The access list of this znode forbids a step, and the client cannot open it. */
        void onForbidden(String path);
    }

    /** A znode whose descendants are being compared. */
    private static final class Frame {
        final Pair pair;
        boolean isWanted;
        boolean isReplaced;
        boolean hasEphemeral;
        boolean hasLateChild;
        boolean losesChild;
        int newChildren;

        Frame(Pair pair) {
            this.pair = pair;
        }
    }

    private final boolean deletes;
    private final Restorer client;
    private final Sink sink;
    private final ArrayDeque<Frame> frames = new ArrayDeque<>();

    /** The parent of the subtree. */
    private final Frame outside = new Frame(new Pair("", null, null, Kind.SAME, false));

    /** @param deletes true to delete the persistent znodes that were not saved */
    SubtreeComparison(boolean deletes, Restorer client, Sink sink) {
        this.deletes = deletes;
        this.client = client;
        this.sink = sink;
        outside.isWanted = true;
    }

    /** Takes the next znode in the order of {@link PathKeys#PARENTS_FIRST}. It must get all that differ, and their ancestors. */
    void add(Pair pair) {
        while (!frames.isEmpty() && !isBelow(pair.path, frames.getLast().pair.path)) {
            end(frames.removeLast());
        }
        Frame parent = parent();
        Frame frame = new Frame(pair);
        boolean isSaved = parent.isWanted && pair.saved != null && !pair.saved.isEphemeral();
        boolean isTaken = pair.present != null && pair.present.isEphemeral();
        frame.isWanted = isSaved && !isTaken;
        frame.isReplaced = frame.isWanted && (parent.isReplaced || pair.kind == Kind.REPLACED);
        if (isSaved && isTaken) {
            sink.onKept(
                    new KeptZnode(pair.path, "it is ephemeral now, so its saved data and children are not restored"));
        } else if (frame.isWanted && pair.kind == Kind.PINNED) {
            sink.onKept(new KeptZnode(pair.path, pinned(Objects.requireNonNull(pair.present))));
        }
        frames.addLast(frame);
    }

    private static String pinned(SavedZnode present) {
        String reason = "it has an ephemeral znode below it, so it keeps its present kind";
        if (!Lifetime.isLapsing(present.lifetime())) {
            return reason;
        }
        return reason + ". It is " + (present.isContainer() ? "a container" : "a znode with a time to live")
                + ", so the server deletes it with the restored data after its last child. Stop the owner of that ephemeral"
                + " znode, and restore again";
    }

    private static boolean isBelow(String path, String ancestor) {
        return path.length() > ancestor.length()
                && (ancestor.length() == 1 || path.charAt(ancestor.length()) == '/')
                && path.startsWith(ancestor);
    }

    private Frame parent() {
        return frames.isEmpty() ? outside : frames.getLast();
    }

    /** Ends the comparison. Returns the permissions that the writes need at the parent of the subtree. */
    int finish() {
        while (!frames.isEmpty()) {
            end(frames.removeLast());
        }
        return (outside.losesChild ? Acl.DELETE : 0) | (outside.newChildren > 0 ? Acl.CREATE : 0);
    }

    private void end(Frame frame) {
        Frame parent = parent();
        String path = frame.pair.path;
        SavedZnode present = frame.pair.present;
        boolean isLate = frame.pair.isLate || frame.hasLateChild;
        parent.hasLateChild |= isLate;
        int needs = frame.losesChild ? Acl.DELETE : 0;
        if (present != null && (frame.isReplaced || (!frame.isWanted && deletes))) {
            if (present.isEphemeral() || frame.hasEphemeral) {
                parent.hasEphemeral = true;
                keep(path, present, needs);
            } else {
                open(path, present, needs);
                sink.onStep(Stage.DELETE, new RestoreStep(Action.DELETE, path, present), isLate);
                sink.onGrowth(-present.memoryBytes(path, frame.losesChild));
                parent.losesChild = true;
                present = null;
                needs = 0;
            }
        }
        if (frame.isWanted) {
            SavedZnode saved = Objects.requireNonNull(frame.pair.saved);
            needs |= (frame.newChildren > 0 ? Acl.CREATE : 0) | raise(frame, saved, present);
            if (present == null) {
                parent.newChildren++;
                sink.onGrowth(saved.memoryBytes(path, frame.newChildren > 0));
                create(frame.pair, saved, needs);
            } else {
                sink.onGrowth(saved.growthFrom(present, path));
                update(frame.pair, saved, present, needs);
            }
        }
    }

    private void keep(String path, SavedZnode present, int needs) {
        if (!present.isEphemeral()) {
            sink.onKept(new KeptZnode(path, KeptZnode.NEWER));
        }
        // A znode that stays has no saved list, so a repetition could not remove the entry of the client.
        if (!mayAll(client, needs, present.acl())) {
            sink.onForbidden(path);
        }
    }

    /** Plans the counter of a znode. Returns the permissions that this needs. */
    private int raise(Frame frame, SavedZnode saved, @Nullable SavedZnode present) {
        int reached = (present == null ? 0 : present.sequence()) + frame.newChildren;
        if (reached < 0 || reached >= saved.sequence()) {
            return 0;
        }
        sink.onStep(Stage.SEQUENCE, new RestoreStep(Action.SEQUENCE, frame.pair.path, saved), frame.pair.isLate);
        if (!saved.isContainer()) {
            // A container with a mark and no child could be removed before its children come.
            sink.onEarlyMark(frame.pair.path, saved.sequence() - frame.newChildren);
        }
        return Acl.CREATE | Acl.DELETE | (present == null ? Acl.READ | Acl.ADMIN : 0);
    }

    private void create(Pair pair, SavedZnode saved, int needs) {
        boolean isOpened = !mayAll(client, needs, saved.acl());
        sink.onStep(
                Stage.GROW, new RestoreStep(Action.CREATE, pair.path, isOpened ? granted(saved) : saved), pair.isLate);
        if (isOpened) {
            sink.onStep(Stage.LISTS, new RestoreStep(Action.CLOSE, pair.path, saved), false);
        }
    }

    private void update(Pair pair, SavedZnode saved, SavedZnode present, int forChildren) {
        boolean isSet = !Objects.equals(present.data(), saved.data());
        if (isSet) {
            Stage stage = saved.length() <= present.length() ? Stage.SHRINK : Stage.GROW;
            sink.onStep(stage, new RestoreStep(Action.SET, pair.path, saved), pair.isLate);
        }
        boolean differs = !present.acl().equals(saved.acl());
        if (open(pair.path, present, forChildren | (isSet ? Acl.WRITE : 0) | (differs ? Acl.ADMIN : 0)) || differs) {
            RestoreStep step = new RestoreStep(differs ? Action.ACL : Action.CLOSE, pair.path, saved);
            sink.onStep(Stage.LISTS, step, differs && pair.isLate);
        }
    }

    /** Adds the client to the list of an existing znode, if the writes need that and the client may do it. */
    private boolean open(String path, SavedZnode present, int needs) {
        if (mayAll(client, needs, present.acl())) {
            return false;
        }
        if (!client.may(Acl.ADMIN, present.acl())) {
            sink.onForbidden(path);
            return false;
        }
        sink.onStep(Stage.OPEN, new RestoreStep(Action.OPEN, path, granted(present)), false);
        return true;
    }

    static boolean mayAll(Restorer client, int permissions, List<Acl> acl) {
        for (int bit = 1; bit <= permissions; bit <<= 1) {
            if ((permissions & bit) != 0 && !client.may(bit, acl)) {
                return false;
            }
        }
        return true;
    }

    private SavedZnode granted(SavedZnode znode) {
        List<Acl> longer = new ArrayList<>(znode.acl());
        longer.add(client.grant());
        return new SavedZnode(znode.data(), InheritedAcls.withMarkLast(longer), znode.lifetime(), znode.sequence());
    }
}
