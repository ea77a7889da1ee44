package synod.service.zookeeper.clients;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Note;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.ReplyBacklog;

/** Records what would reach the sockets and the operator's log. */
final class RecordingPort implements ClientPort {
    final List<String> calls = new ArrayList<>();
    final Map<Long, CloseReason> closed = new TreeMap<>();
    final List<Note> notes = new ArrayList<>();

    @Override
    public void reply(long id, byte[] buffer, int offset, int length) {
        calls.add(id + " gets " + new String(buffer, offset, length, StandardCharsets.US_ASCII));
    }

    /** The bytes outside the heap; null if the port has no memory for them. */
    @Nullable
    Map<Long, ArrayDeque<byte[]>> parked;

    @Override
    public ReplyBacklog backlog() {
        return backlog;
    }

    private final ReplyBacklog backlog = new ReplyBacklog() {
        @Override
        public long bytes() {
            return parked == null
                    ? 0
                    : parked.keySet().stream().mapToLong(this::bytes).sum();
        }

        @Override
        public long bytes(long id) {
            return of(id).stream().mapToLong(write -> write.length).sum();
        }

        @Override
        public long sentBytes(long id) {
            return 0;
        }

        @Override
        public boolean isWritable(long id) {
            return true;
        }

        @Override
        public boolean park(long id, byte[] write) {
            return parked != null
                    && parked.computeIfAbsent(id, unused -> new ArrayDeque<>()).add(write);
        }

        @Override
        public byte @Nullable [] unpark(long id) {
            return of(id).poll();
        }
    };

    private ArrayDeque<byte[]> of(long id) {
        return parked == null ? new ArrayDeque<>() : parked.getOrDefault(id, new ArrayDeque<>());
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
        of(id).clear();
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
