package synod.service.zookeeper.restore;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.RestoreStep.Action;
import synod.service.zookeeper.restore.SubtreeComparison.Stage;
import synod.service.zookeeper.restore.ZnodeTrails.Part;
import synod.service.zookeeper.restore.ZnodeTrails.Trail;
import synod.service.zookeeper.tree.ZnodeRow;
import synod.tree.Paths;

/** Decides for each znode of a {@link Revert} between its writes and a conflict. It has only one znode and its ancestors in memory. */
final class RevertComparison {
    static final String CHANGED = "it was changed later";
    static final String DELETED = "it was deleted later";
    static final String CREATED = "it was created again later";
    static final String HAS_CHILDREN = "it has children that stay";
    static final String NO_PARENT = "its parent is missing or ephemeral";

    /** A znode whose descendants are being compared. */
    private static final class Frame {
        final Trail trail;
        final @Nullable ZnodeRow row;

        /** The state after the writes. It is the present one if there is a conflict. */
        @Nullable
        SavedZnode wanted;

        /** The state in which a deleted container comes back, if it gets a child. */
        @Nullable
        SavedZnode revived;

        int newChildren;
        int lostChildren;
        boolean hasNewDescendants;

        /** The unit of its multis. */
        int unit;

        /** The last unit that must be written before this znode can be created or deleted. */
        int needed;

        /** The reason why its multi stays, if the znode has no conflict of its own so far. */
        @Nullable
        String withheld;

        boolean isCreateWithheld;
        boolean isDeleteWithheld;
        int withheldChildren;

        Frame(Trail trail, @Nullable ZnodeRow row) {
            this.trail = trail;
            this.row = row;
            this.wanted = row == null ? null : SavedZnode.of(row);
        }

        /** A write outside the multis joins the unit that it depends on. */
        int writtenIn() {
            return unit == AtomicUnits.NONE ? needed : unit;
        }

        /** Returns the reason why a child cannot come back, if this znode does not. */
        @Nullable
        String reasonOfChild(Frame child) {
            return child.unit == unit ? withheld : AtomicUnits.PARENT_REFUSED;
        }

        boolean takesChildren() {
            return row != null ? !row.isEphemeral() : wanted != null || revived != null;
        }
    }

    private final long historyZxid;
    private final List<Bytes> guarded;
    private final AtomicUnits units;
    private final RestoreWrites writes;
    private final RestoreSummary summary;
    private final ArrayDeque<Frame> frames = new ArrayDeque<>();

    /** @param historyZxid the newest change that the trails know */
    RevertComparison(
            long historyZxid, List<Bytes> guarded, AtomicUnits units, RestoreWrites writes, RestoreSummary summary) {
        this.historyZxid = historyZxid;
        this.guarded = guarded;
        this.units = units;
        this.writes = writes;
        this.summary = summary;
    }

    /**
     * Takes the next znode in the order of {@link PathKeys#PARENTS_FIRST}.
     *
     * @param hasParent true if its parent exists now, and is not ephemeral
     */
    void add(Trail trail, @Nullable ZnodeRow row, boolean hasParent) {
        while (!frames.isEmpty() && !Paths.contains(frames.getLast().trail.path, trail.path)) {
            end(frames.removeLast());
        }
        Frame parent = parentOf(trail.path);
        boolean hasPlace = parent == null ? hasParent : parent.takesChildren();
        Frame frame = new Frame(trail, row);
        frame.unit = units.unitOf(trail.multi);
        frame.needed = parent != null && parent.row == null ? parent.writtenIn() : AtomicUnits.NONE;
        SavedZnode present = frame.wanted;
        boolean differsInData = trail.data.isChanged && trail.data.earlierHash != ZnodeTrails.dataHash(present);
        boolean differsInAcl = trail.acl.isChanged && trail.acl.earlierHash != ZnodeTrails.aclHash(present);
        boolean isDataAsLeft =
                (row == null || row.mzxid() <= historyZxid) && isAsLeft(trail.data, ZnodeTrails.dataHash(present));
        if (frame.unit != AtomicUnits.NONE && !differsInData && !isDataAsLeft) {
            units.onAlreadyBack(frame.unit);
            if (!differsInAcl && units.refusal(frame.unit) != null) {
                keep(frame, laterChange(trail, present));
            }
        }
        if (differsInData || differsInAcl) {
            boolean isDisputed = (differsInData && !isDataAsLeft)
                    || (differsInAcl && !isAsLeft(trail.acl, ZnodeTrails.aclHash(present)));
            decide(frame, isDisputed, hasPlace, parent);
        } else if (row == null && hasPlace && !trail.data.isChanged && protection(trail.path) == null) {
            frame.revived = trail.lapsed;
        }
        frames.addLast(frame);
    }

    private @Nullable Frame parentOf(Bytes path) {
        Frame last = frames.peekLast();
        return last != null && last.trail.path.equals(Paths.parent(path)) ? last : null;
    }

    /** Returns true if a part is as the selected changes have left it. */
    private static boolean isAsLeft(Part part, long presentHash) {
        return !part.isDisputed
                && (part.laterHash == ZnodeTrails.UNCHANGED
                        ? presentHash != ZnodeTrails.ABSENT
                        : presentHash == part.laterHash);
    }

    private void decide(Frame frame, boolean isDisputed, boolean hasPlace, @Nullable Frame parent) {
        Trail trail = frame.trail;
        SavedZnode present = frame.wanted;
        SavedZnode ofData = trail.data.isChanged ? trail.data.earlier : present;
        SavedZnode ofAcl = trail.acl.isChanged ? trail.acl.earlier : present;
        SavedZnode wanted = ofData == null || ofAcl == null
                ? null
                : new SavedZnode(ofData.data(), ofAcl.acl(), ofData.lifetime(), 0);
        boolean isParentWithheld = parent != null && parent.isCreateWithheld;
        String conflict;
        if (isDisputed || (ofData == null) != (ofAcl == null)) {
            conflict = laterChange(trail, present);
        } else if (trail.isAclOfMulti
                && present != null
                && wanted != null
                && !present.acl().equals(wanted.acl())) {
            conflict = "a multi has recreated it with another ACL, and no multi can set an ACL";
        } else {
            conflict = obstacle(present, wanted, hasPlace || isParentWithheld);
        }
        conflict = conflict == null ? protection(trail.path) : conflict;
        if (conflict != null) {
            keep(frame, conflict);
        } else if (isParentWithheld || units.refusal(frame.unit) != null) {
            frame.withheld =
                    parent != null && isParentWithheld ? parent.reasonOfChild(frame) : units.refusal(frame.unit);
            frame.isCreateWithheld = present == null;
            frame.isDeleteWithheld = wanted == null;
        } else {
            frame.wanted = wanted;
        }
    }

    private static String laterChange(Trail trail, @Nullable SavedZnode present) {
        if (present == null) {
            return DELETED;
        }
        return trail.data.laterHash == ZnodeTrails.ABSENT && trail.data.isChanged ? CREATED : CHANGED;
    }

    private void keep(Frame frame, String conflict) {
        summary.add(new KeptZnode(Paths.text(frame.trail.path), conflict));
        units.refuse(frame.unit, AtomicUnits.IN_CONFLICT);
    }

    /** Returns the reason why no write leads from one state to the other, or null. */
    private static @Nullable String obstacle(
            @Nullable SavedZnode present, @Nullable SavedZnode wanted, boolean hasPlace) {
        if (wanted == null) {
            return present != null && present.isEphemeral() ? "it is ephemeral, and ends with its session" : null;
        }
        if (present != null) {
            return present.lifetime() == wanted.lifetime()
                    ? null
                    : "it has another kind or owner now: see synod restore";
        }
        if (wanted.isEphemeral()) {
            return "it was ephemeral, so only its owner can create it";
        }
        return hasPlace ? null : NO_PARENT;
    }

    /** Returns the reason why an admin does not write at a path, or null. */
    private @Nullable String protection(Bytes path) {
        if (RestorePlan.isOfServers(Paths.text(path))) {
            return "it belongs to the servers";
        }
        return guarded.stream()
                .filter(guard -> Paths.contains(guard, path))
                .map(guard -> Paths.text(guard) + " has a guard: remove it for the undo")
                .findFirst()
                .orElse(null);
    }

    void finish() {
        while (!frames.isEmpty()) {
            end(frames.removeLast());
        }
    }

    private void end(Frame frame) {
        Frame parent = parentOf(frame.trail.path);
        ZnodeRow row = frame.row;
        SavedZnode wanted = frame.wanted == null && frame.newChildren > 0 ? frame.revived : frame.wanted;
        if (wanted == null && row != null) {
            if (row.children() > frame.lostChildren || frame.newChildren > 0) {
                keep(frame, HAS_CHILDREN);
            } else {
                step(Stage.DELETE, Action.DELETE, frame, SavedZnode.of(row));
                if (parent != null) {
                    parent.lostChildren++;
                    parent.needed = Math.max(parent.needed, frame.writtenIn());
                }
            }
        } else if (wanted != null && row == null) {
            raise(frame, wanted, 0);
            step(Stage.GROW, Action.CREATE, frame, wanted);
            if (parent != null) {
                parent.newChildren++;
            }
        } else if (wanted != null && row != null) {
            update(frame, wanted, SavedZnode.of(row));
        }
        if (frame.withheld != null) {
            listWithheld(frame, frame.withheld, parent);
        }
        checkProtection(frame, wanted == null && row != null ? SavedZnode.of(row) : wanted);
    }

    /** Children that stay can be the very cause of the refusal, so the list must still name them. */
    private void listWithheld(Frame frame, String refusal, @Nullable Frame parent) {
        boolean hasChildren = frame.isDeleteWithheld
                && frame.row != null
                && frame.row.children() + frame.newChildren > frame.lostChildren + frame.withheldChildren;
        keep(frame, hasChildren ? HAS_CHILDREN : refusal);
        if (frame.isDeleteWithheld && parent != null) {
            parent.withheldChildren++;
        }
    }

    /** The access list of a parent decides who may list, delete and replace its children. */
    private void checkProtection(Frame frame, @Nullable SavedZnode result) {
        long earlierHash = frame.trail.firstAclHash;
        if (frame.hasNewDescendants
                && earlierHash != ZnodeTrails.ABSENT
                && earlierHash != ZnodeTrails.aclHash(result)) {
            summary.addChangedAcl(Paths.text(frame.trail.path));
        }
        if (!frames.isEmpty()) {
            frames.getLast().hasNewDescendants |= frame.hasNewDescendants || (frame.row == null && result != null);
        }
    }

    private void update(Frame frame, SavedZnode wanted, SavedZnode present) {
        if (frame.newChildren > 0) {
            raise(frame, wanted, present.sequence());
        }
        if (!Objects.equals(present.data(), wanted.data())) {
            step(wanted.length() <= present.length() ? Stage.SHRINK : Stage.GROW, Action.SET, frame, wanted);
        }
        if (!present.acl().equals(wanted.acl())) {
            step(Stage.LISTS, Action.ACL, frame, wanted);
        }
    }

    /** Plans the counter of a znode, so that no sequential name below it is used twice. */
    private void raise(Frame frame, SavedZnode wanted, int counter) {
        int highest = frame.trail.sequence;
        if (counter < 0 || (long) counter + frame.newChildren >= highest) {
            return;
        }
        step(Stage.SEQUENCE, Action.SEQUENCE, frame, new SavedZnode(null, List.of(), wanted.lifetime(), highest));
        if (!wanted.isContainer()) {
            // A container with a mark and no child could be removed before its children come.
            int unit = frame.row == null ? frame.writtenIn() : AtomicUnits.NONE;
            units.onWrite(unit, writes.addMark(unit, Paths.text(frame.trail.path), highest - frame.newChildren));
        }
    }

    private void step(Stage stage, Action action, Frame frame, SavedZnode znode) {
        String path = Paths.text(frame.trail.path);
        summary.add(action, path);
        summary.addBytes(
                switch (action) {
                    case CREATE -> znode.memoryBytes(path, frame.newChildren > 0);
                    case DELETE -> -znode.memoryBytes(path, frame.lostChildren > 0);
                    case SET -> znode.growthFrom(SavedZnode.of(Objects.requireNonNull(frame.row)), path);
                    case OPEN, SEQUENCE, ACL, CLOSE -> 0;
                });
        int unit = action == Action.SET ? frame.unit : AtomicUnits.NONE;
        if (action == Action.CREATE || action == Action.DELETE) {
            unit = frame.writtenIn();
            units.onDependency(unit, frame.needed);
        }
        RestoreWrites.Stamp stamp = frame.row == null ? null : RestoreWrites.Stamp.of(frame.row);
        units.onWrite(unit, writes.add(unit, stage, new RestoreStep(action, path, znode), stamp));
    }
}
