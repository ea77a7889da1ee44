package synod.sim.world.rollback;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.service.zookeeper.tree.Tree;
import synod.service.zookeeper.tree.Znode;
import synod.sim.host.ViolationException;
import synod.sim.world.SimRequests;

/** A sequence of applied writes. All histories of a run form a tree, so equal histories are the same object. */
final class History {
    private record Step(Write write, long zxid) {}

    private final @Nullable History parent;
    private final @Nullable Write last;
    private final Map<Step, History> children = new HashMap<>();
    private final BitSet writes;
    private final int length;

    /** Creates the empty history of a run. */
    History() {
        parent = null;
        last = null;
        writes = new BitSet();
        length = 0;
    }

    private History(History parent, Write last) {
        this.parent = parent;
        this.last = last;
        this.length = parent.length + 1;
        this.writes = (BitSet) parent.writes.clone();
        writes.set(last.number);
    }

    /** Returns the history of a tree that has grown from this one. */
    History continuedIn(Tree tree, List<Write> sent) {
        Znode znode = new Znode();
        int added = (tree.find(SimRequests.bytes(Write.PARENT), znode) ? znode.numChildren() : 0) - length;
        List<Step> steps = new ArrayList<>();
        for (int i = sent.size() - 1; i >= 0 && steps.size() < added; i--) {
            if (!writes.get(i) && tree.find(sent.get(i).path, znode)) {
                steps.add(new Step(sent.get(i), znode.czxid()));
            }
        }
        if (steps.size() != added) {
            throw new ViolationException(
                    "a tree with " + this + " has gained " + added + " znodes by " + steps.size() + " writes");
        }
        steps.sort(Comparator.comparingLong(Step::zxid));
        History end = this;
        Map<String, Write> values = new TreeMap<>();
        for (Step step : steps) {
            History before = end;
            end = before.children.computeIfAbsent(step, first -> new History(before, step.write));
            values.put(step.write.key(), step.write);
        }
        values.forEach((key, write) -> {
            if (!tree.find(SimRequests.bytes(key), znode)
                    || !SimRequests.bytes(write.toString()).equals(znode.data())) {
                throw new ViolationException(key + " lacks the value of " + write + ", which is its last one");
            }
        });
        return end;
    }

    int length() {
        return length;
    }

    boolean contains(Write write) {
        return writes.get(write.number);
    }

    /** Returns true if one of the two histories is a prefix of the other. */
    boolean agreesWith(History other) {
        return prefix(other.length) == other.prefix(length);
    }

    private History prefix(int maxLength) {
        History at = this;
        while (at.length > maxLength) {
            at = Objects.requireNonNull(at.parent);
        }
        return at;
    }

    /** Returns the writes in their order. */
    List<Write> writes() {
        List<Write> all = new ArrayList<>();
        for (History at = this; at.last != null; at = Objects.requireNonNull(at.parent)) {
            all.add(at.last);
        }
        Collections.reverse(all);
        return all;
    }

    @Override
    public String toString() {
        return length + " writes" + (last == null ? "" : " up to " + last);
    }
}
