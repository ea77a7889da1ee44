package synod.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.check.History.Entry;
import synod.check.ZnodeModel.State;

/**
 * Searches for a valid order of operations. The search follows the requests and results in the order in which they
 * happened. Each operation that was requested before the first open result can be the next one. The search removes it
 * together with its result, and continues. If it reaches a result and no operation fits, it takes back the last choice.
 * It does not repeat a choice that leads to the same completed operations and the same state as an earlier one. Without
 * this improvement (Lowe), the search would take too long.
 *
 * <p>An operation with an unknown result has a request only. The search tries it last, and may leave it out. It must
 * not take effect after an operation that was requested when its session had already ended, or on a later connection of that session.
 */
final class LinearizabilitySearch {
    /**
     * A request or a result in a linked list. Both are removed when the operation is chosen, and inserted again when
     * the choice is taken back.
     */
    private static final class Node {
        final @Nullable Entry entry;
        final boolean isAnswer;
        final int index;

        /** For an unknown result, the operations of later connections that {@link #latestRequest} does not cover. */
        final List<Node> successors = new ArrayList<>(0);

        @Nullable
        Node answer;

        Node previous = this;

        @Nullable
        Node next;

        Node(@Nullable Entry entry, boolean isAnswer, int index) {
            this.entry = entry;
            this.isAnswer = isAnswer;
            this.index = index;
        }

        void remove() {
            previous.next = next;
            if (next != null) {
                next.previous = previous;
            }
        }

        void insertAgain() {
            previous.next = this;
            if (next != null) {
                next.previous = this;
            }
        }
    }

    /** A chosen operation, with the data to take it back. */
    private record Choice(Node node, State before, long latestRequestBefore) {}

    /** The completed operations and the state. The remaining search depends only on them. */
    private static final class Position {
        private final long[] done;
        private final State state;

        Position(long[] done, State state) {
            this.done = done;
            this.state = state;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Position position
                    && Arrays.equals(done, position.done)
                    && state.equals(position.state);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(done) + state.hashCode();
        }
    }

    private final ZnodeModel model;
    private final Node known = new Node(null, false, -1);
    private final Node unknown = new Node(null, false, -1);
    private final long[] done;
    private final long stepLimit;
    private final Set<Position> seen = new HashSet<>();
    private final Deque<Choice> choices = new ArrayDeque<>();

    private State state;
    /**
     * Moment of the latest request among the chosen operations. Operations that ended before it can no longer be
     * chosen.
     */
    private long latestRequest = -1;

    private long steps;
    private int longestOrder = -1;
    private String description = "";

    LinearizabilitySearch(List<Entry> entries, long stepLimit) {
        this.stepLimit = stepLimit;
        this.done = new long[(entries.size() + 63) / 64];
        Map<String, Integer> places = new TreeMap<>();
        for (Entry entry : entries) {
            for (String key : entry.operation().keys()) {
                places.putIfAbsent(key, places.size());
            }
        }
        this.model = new ZnodeModel(places);
        this.state = model.initial();
        link(entries);
    }

    private void link(List<Entry> entries) {
        TreeMap<Long, Node> byMoment = new TreeMap<>();
        Node lastUnknown = unknown;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            Node request = new Node(entry, false, i);
            if (!entry.isUnknown()) {
                Node answer = new Node(entry, true, i);
                request.answer = answer;
                byMoment.put(entry.askedAt(), request);
                byMoment.put(entry.answeredAt(), answer);
            } else if (!entry.operation().isRead()) {
                lastUnknown = append(lastUnknown, request);
            }
        }
        for (Node lost = unknown.next; lost != null; lost = lost.next) {
            Entry entry = entryOf(lost);
            if (entry.reconnectedAt() < entry.answeredAt()) {
                byMoment.subMap(entry.reconnectedAt(), entry.answeredAt()).values().stream()
                        .filter(node -> !node.isAnswer && entryOf(node).session() == entry.session())
                        .forEach(lost.successors::add);
            }
        }
        Node last = known;
        for (Node node : byMoment.values()) {
            last = append(last, node);
        }
    }

    private static Node append(Node last, Node node) {
        last.next = node;
        node.previous = last;
        return node;
    }

    long stepsTaken() {
        return steps;
    }

    Verdict run() {
        Node candidate = known.next;
        while (known.next != null) {
            if (steps >= stepLimit) {
                return new Verdict.Undecided(description, steps);
            }
            if (candidate != null && !candidate.isAnswer) {
                steps++;
                candidate = choose(candidate) ? known.next : following(candidate);
            } else if (candidate != null) {
                // All known operations before this result were tried. Now try those with an unknown result.
                describeIfFarthest(candidate);
                candidate = firstUnknownBefore(unknown.next, candidate);
            } else if (choices.isEmpty()) {
                return new Verdict.Broken(description);
            } else {
                candidate = following(undo());
            }
        }
        return new Verdict.Good();
    }

    /** Returns the next candidate after {@code node}: an operation, a result, or null. */
    private @Nullable Node following(Node node) {
        boolean isUnknown = node.answer == null;
        return isUnknown ? firstUnknownBefore(node.next, firstAnswer()) : node.next;
    }

    private Node firstAnswer() {
        Node node = known.next;
        while (node != null && !node.isAnswer) {
            node = node.next;
        }
        if (node == null) {
            throw new IllegalStateException("a request without its result");
        }
        return node;
    }

    private static @Nullable Node firstUnknownBefore(@Nullable Node from, Node answer) {
        return from != null && entryOf(from).askedAt() < entryOf(answer).answeredAt() ? from : null;
    }

    private boolean choose(Node node) {
        Entry entry = entryOf(node);
        boolean isUnknown = node.answer == null;
        @Nullable
        State after = isUnknown
                ? model.afterUnknown(state, entry.operation())
                : model.after(state, entry.operation(), entry.answer());
        if (after == null || (isUnknown && (after.equals(state) || isTooLate(node)))) {
            return false;
        }
        done[node.index >> 6] |= 1L << node.index;
        if (!seen.add(new Position(done.clone(), after))) {
            done[node.index >> 6] &= ~(1L << node.index);
            return false;
        }
        choices.push(new Choice(node, state, latestRequest));
        state = after;
        latestRequest = Math.max(latestRequest, entry.askedAt());
        node.remove();
        if (node.answer != null) {
            node.answer.remove();
        }
        return true;
    }

    private boolean isTooLate(Node lost) {
        return entryOf(lost).answeredAt() < latestRequest
                || lost.successors.stream().anyMatch(next -> (done[next.index >> 6] & (1L << next.index)) != 0);
    }

    private Node undo() {
        Choice choice = choices.pop();
        Node node = choice.node;
        if (node.answer != null) {
            node.answer.insertAgain();
        }
        node.insertAgain();
        state = choice.before;
        latestRequest = choice.latestRequestBefore;
        done[node.index >> 6] &= ~(1L << node.index);
        return node;
    }

    /**
     * Describes the current position if no earlier order had more operations. This is the best explanation of a
     * violation.
     */
    private void describeIfFarthest(Node answer) {
        if (choices.size() <= longestOrder) {
            return;
        }
        longestOrder = choices.size();
        List<String> open = new ArrayList<>();
        for (Node node = known.next; node != null && node != answer; node = node.next) {
            open.add(entryOf(node).toString());
        }
        List<String> last = new ArrayList<>();
        choices.stream()
                .limit(8)
                .forEach(choice -> last.add(0, entryOf(choice.node).toString()));
        description = "after " + choices.size() + " operations, the last of them\n  " + String.join("\n  ", last)
                + "\nthe state is " + state + " and none of these can be next:\n  "
                + String.join("\n  ", open);
    }

    private static Entry entryOf(Node node) {
        if (node.entry == null) {
            throw new IllegalStateException("the head of a list has no operation");
        }
        return node.entry;
    }
}
