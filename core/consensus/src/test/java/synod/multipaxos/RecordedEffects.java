package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Records the effects of a core in a list. */
final class RecordedEffects implements Effects<Message, Record, Value> {
    record Persisted(Record entry) {}

    /** A message that waited for the disk. */
    record Sent(int to, Message message) {}

    /** A message that did not wait for the disk. */
    record SentAhead(int to, Message message) {}

    record Delivered(long slot, Value value) {}

    private final List<Object> effects = new ArrayList<>();
    private final List<Note> notes = new ArrayList<>();

    @Override
    public void persist(Record entry) {
        effects.add(new Persisted(entry));
    }

    @Override
    public void send(NodeId to, Message message) {
        effects.add(new Sent(to.value(), message));
    }

    @Override
    public void sendAhead(NodeId to, Message message) {
        effects.add(new SentAhead(to.value(), message));
    }

    @Override
    public void deliver(long slot, Value value) {
        effects.add(new Delivered(slot, value));
    }

    @Override
    public void note(Note note) {
        notes.add(note);
    }

    /** Returns all effects since the last call, except notes. */
    List<Object> effects() {
        List<Object> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    /** Returns the notes since the last call. */
    List<Note> notes() {
        List<Note> taken = List.copyOf(notes);
        notes.clear();
        return taken;
    }
}
