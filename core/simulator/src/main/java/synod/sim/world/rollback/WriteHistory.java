package synod.sim.world.rollback;

import java.util.ArrayList;
import java.util.BitSet;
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
final class WriteHistory {
    private record Step(Write write, long zxid) {}

    /** The prefixes by their length. The first continuation of a history shares its list. */
    private final List<WriteHistory> branch;

    private final @Nullable Write last;
    private final Map<Step, WriteHistory> children = new HashMap<>();
    private final BitSet writes;
    private final int length;

    /** Creates the empty history of a run. */
    WriteHistory() {
        branch = new ArrayList<>(List.of(this));
        last = null;
        writes = new BitSet();
        length = 0;
    }

    private WriteHistory(WriteHistory parent, Write last) {
        this.last = last;
        this.length = parent.length + 1;
        this.writes = (BitSet) parent.writes.clone();
        writes.set(last.number);
        this.branch =
                parent.branch.size() == length ? parent.branch : new ArrayList<>(parent.branch.subList(0, length));
        branch.add(this);
    }

    /** Returns the history of a tree that has grown from this one. */
    WriteHistory continuedIn(Tree tree, List<Write> sent) {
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
        WriteHistory end = this;
        Map<String, Write> values = new TreeMap<>();
        for (Step step : steps) {
            WriteHistory before = end;
            end = before.children.computeIfAbsent(step, first -> new WriteHistory(before, step.write));
            values.put(step.write.key(), step.write);
        }
        values.forEach((key, write) -> {
            if (!tree.find(SimRequests.bytes(key), znode)
                    || !Objects.equals(znode.data(), SimRequests.bytes(write.toString()))) {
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
    boolean agreesWith(WriteHistory other) {
        int common = Math.min(length, other.length);
        return branch.get(common) == other.branch.get(common);
    }

    /** Returns the writes in their order. */
    List<Write> writes() {
        return branch.subList(1, length + 1).stream()
                .map(prefix -> Objects.requireNonNull(prefix.last))
                .toList();
    }

    @Override
    public String toString() {
        return length + " writes" + (last == null ? "" : " up to " + last);
    }
}
