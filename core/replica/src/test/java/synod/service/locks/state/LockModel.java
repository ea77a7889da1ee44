package synod.service.locks.state;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.service.locks.state.LockHold.Mode;

/** A simple model of a cell in which everybody may do everything. It searches through lists instead of indexes. */
final class LockModel {
    /** The state of a request for a lock. */
    enum Phase {
        WAITING,
        HELD,
        DELAYED
    }

    static final class Entry {
        final long session;
        final long handle;
        final Mode mode;
        final int delayMillis;
        Phase phase = Phase.WAITING;

        Entry(LockCommand.Acquire acquire) {
            session = acquire.session();
            handle = acquire.handle();
            mode = acquire.mode();
            delayMillis = acquire.delayMillis();
        }

        boolean conflicts(Entry other) {
            return mode == Mode.EXCLUSIVE || other.mode == Mode.EXCLUSIVE;
        }
    }

    static final class File {
        final long instance;
        final boolean isDirectory;
        final boolean isEphemeral;
        String content;
        long writes;
        long generation;

        /** All requests that have not ended, oldest first. */
        final List<Entry> requests = new ArrayList<>();

        File(long instance, boolean isDirectory, boolean isEphemeral, String content) {
            this.instance = instance;
            this.isDirectory = isDirectory;
            this.isEphemeral = isEphemeral;
            this.content = content;
        }

        /** Serves the waiting requests until one must go on waiting. */
        void serve() {
            for (Entry next : requests) {
                if (next.phase == Phase.WAITING) {
                    if (requests.stream().anyMatch(other -> other.phase != Phase.WAITING && other.conflicts(next))) {
                        return;
                    }
                    if (count(Phase.HELD) == 0) {
                        generation++;
                    }
                    next.phase = Phase.HELD;
                }
            }
        }

        long count(Phase phase) {
            return requests.stream().filter(entry -> entry.phase == phase).count();
        }

        @Nullable
        Entry find(long session, long handle) {
            return requests.stream()
                    .filter(entry -> entry.session == session && entry.handle == handle && entry.phase != Phase.DELAYED)
                    .findFirst()
                    .orElse(null);
        }
    }

    final TreeMap<String, File> files = new TreeMap<>();
    final TreeSet<Long> sessions = new TreeSet<>();

    LockModel() {
        files.put("/", new File(1, true, false, ""));
    }

    @Nullable
    File find(long instance) {
        return files.values().stream()
                .filter(file -> file.instance == instance)
                .findFirst()
                .orElse(null);
    }

    private String path(File file) {
        return files.entrySet().stream()
                .filter(entry -> entry.getValue() == file)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    void endSession(long session, boolean hasExpired) {
        sessions.remove(session);
        for (File file : files.values()) {
            for (Entry entry : List.copyOf(file.requests)) {
                if (entry.session == session && entry.phase != Phase.DELAYED) {
                    if (entry.phase == Phase.HELD && hasExpired && entry.delayMillis > 0) {
                        entry.phase = Phase.DELAYED;
                    } else {
                        file.requests.remove(entry);
                    }
                }
            }
            file.serve();
        }
    }

    LockStatus create(long session, String path, boolean isDirectory, boolean isEphemeral, String content, long next) {
        if (!sessions.contains(session)) {
            return LockStatus.NO_SESSION;
        }
        if (isDirectory && !content.isEmpty()) {
            return LockStatus.BAD_ARGUMENT;
        }
        if (files.containsKey(path)) {
            return LockStatus.EXISTS;
        }
        File parent = files.get(path.lastIndexOf('/') == 0 ? "/" : path.substring(0, path.lastIndexOf('/')));
        if (parent == null || !parent.isDirectory) {
            return LockStatus.NO_DIRECTORY;
        }
        files.put(path, new File(next, isDirectory, isEphemeral, content));
        return LockStatus.OK;
    }

    /** @param session the caller; 0 for the master, which deletes only ephemerals */
    LockStatus delete(long session, long instance) {
        if (session != 0 && !sessions.contains(session)) {
            return LockStatus.NO_SESSION;
        }
        File file = find(instance);
        if (file == null) {
            return LockStatus.NO_NODE;
        }
        if (session == 0 && !file.isEphemeral) {
            return LockStatus.BAD_ARGUMENT;
        }
        for (Entry entry : file.requests) {
            if (entry.phase == Phase.DELAYED || entry.phase == Phase.HELD) {
                return LockStatus.LOCKED;
            }
        }
        String path = path(file);
        if (path.equals("/") || files.keySet().stream().anyMatch(other -> other.startsWith(path + "/"))) {
            return LockStatus.NOT_EMPTY;
        }
        files.remove(path);
        return LockStatus.OK;
    }

    LockStatus write(long session, long instance, String content, long expected) {
        File file = find(instance);
        if (!sessions.contains(session)) {
            return LockStatus.NO_SESSION;
        }
        if (file == null) {
            return LockStatus.NO_NODE;
        }
        if (file.isDirectory) {
            return LockStatus.BAD_ARGUMENT;
        }
        if (expected >= 0 && expected != file.writes) {
            return LockStatus.CHANGED;
        }
        file.content = content;
        file.writes++;
        return LockStatus.OK;
    }

    LockStatus acquire(LockCommand.Acquire acquire) {
        File file = find(acquire.instance());
        if (!sessions.contains(acquire.session())) {
            return LockStatus.NO_SESSION;
        }
        if (file == null) {
            return LockStatus.NO_NODE;
        }
        Entry entry = file.find(acquire.session(), acquire.handle());
        if (entry == null) {
            entry = new Entry(acquire);
            file.requests.add(entry);
            file.serve();
            if (entry.phase == Phase.WAITING && !acquire.mayWait()) {
                file.requests.remove(entry);
                return LockStatus.LOCKED;
            }
        } else if (entry.mode != acquire.mode()) {
            return LockStatus.BAD_ARGUMENT;
        }
        return entry.phase == Phase.HELD ? LockStatus.OK : LockStatus.WAITING;
    }

    LockStatus release(long session, long handle, long instance) {
        File file = find(instance);
        if (!sessions.contains(session)) {
            return LockStatus.NO_SESSION;
        }
        if (file == null) {
            return LockStatus.NO_NODE;
        }
        Entry entry = file.find(session, handle);
        if (entry == null) {
            return LockStatus.NOT_HELD;
        }
        file.requests.remove(entry);
        file.serve();
        return LockStatus.OK;
    }

    LockStatus endDelay(long session, long handle, long instance) {
        File file = find(instance);
        if (file == null) {
            return LockStatus.NO_NODE;
        }
        boolean isFound = file.requests.removeIf(
                entry -> entry.phase == Phase.DELAYED && entry.session == session && entry.handle == handle);
        file.serve();
        return isFound ? LockStatus.OK : LockStatus.NOT_HELD;
    }
}
