package synod.service.zookeeper.clients;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;

/** Records what would reach the sockets and the operator's log. */
final class RecordingPort implements ClientPort {
    final List<String> calls = new ArrayList<>();
    final Map<Long, CloseReason> closed = new TreeMap<>();
    final List<Note> notes = new ArrayList<>();

    @Override
    public void reply(long id, byte[] buffer, int offset, int length) {
        calls.add(id + " gets " + new String(buffer, offset, length, StandardCharsets.US_ASCII));
    }

    @Override
    public void flushReplies() {
        calls.add("flush");
    }

    @Override
    public void resumeSending(long id) {
        calls.add(id + " resumes");
    }

    @Override
    public void close(long id, CloseReason reason) {
        calls.add(id + " closes");
        closed.put(id, reason);
    }

    @Override
    public void logIn(long id, Bytes token) {
        calls.add(id + " logs in");
    }

    @Override
    public void setReading(long id, boolean on) {
        calls.add(id + " reading " + on);
    }

    @Override
    public void note(Note note) {
        notes.add(note);
    }
}
