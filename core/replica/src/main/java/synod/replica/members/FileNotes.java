package synod.replica.members;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;

/** Tells the operator what an edited configuration file leads to. The file is reviewed often, but each note is given once. */
final class FileNotes {
    /** A rolling restart with edited files should not take longer than this. */
    private static final long RESTARTS_NANOS = 600_000_000_000L;

    private final Consumer<Note> notes;
    private final long startedAt;
    private @Nullable MembersNote last;

    FileNotes(Consumer<Note> notes, long now) {
        this.notes = notes;
        this.startedAt = now;
    }

    /** Passes on a note, unless it repeats the last one. */
    void add(MembersNote note) {
        if (!note.equals(last)) {
            last = note;
            notes.accept(note);
        }
    }

    /** The file has no effect until these voters have the same one. */
    void onWaiting(List<NodeId> others, long now) {
        add(new MembersNote.FileWaits(others, now - startedAt >= RESTARTS_NANOS));
    }
}
