package synod.service.locks.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.service.locks.state.LockHold.Mode;

/** A command that changes the state of the lock service. {@link LockCommandCodec} has the layout. */
public sealed interface LockCommand {
    /** An expected generation that matches every generation. */
    long ANY_GENERATION = -1;

    /** Opens a session. {@link LockSession} describes the arguments. */
    record OpenSession(long key, boolean isSuper, List<Bytes> principals, Bytes label, int leaseMillis)
            implements LockCommand {}

    /**
     * Ends a session and its locks.
     *
     * @param hasExpired true if the lease has ended; lock delays then begin. False if the client has closed the session
     */
    record EndSession(long session, boolean hasExpired) implements LockCommand {}

    /**
     * Creates a file or a directory.
     *
     * @param acl the names of the access lists; null to copy those of the parent
     */
    record Create(
            long session,
            Bytes path,
            boolean isDirectory,
            Lifetime lifetime,
            Bytes content,
            @Nullable AclNames acl) implements LockCommand {
        /** Creates the command for a permanent or an ephemeral node. */
        public Create(
                long session,
                Bytes path,
                boolean isDirectory,
                boolean isEphemeral,
                Bytes content,
                @Nullable AclNames acl) {
            this(session, path, isDirectory, isEphemeral ? Lifetime.EPHEMERAL : Lifetime.PERMANENT, content, acl);
        }

        /** Returns true if the master deletes the node when no client has it open. */
        public boolean isEphemeral() {
            return lifetime == Lifetime.EPHEMERAL;
        }
    }

    /** Deletes a node that has no children, and whose lock is free. */
    record Delete(long session, long instance) implements LockCommand {}

    /** Deletes a node that is not permanent, and that no client has open. Only the master sends this command. */
    record DeleteUnused(long instance) implements LockCommand {}

    /** Replaces the content of a file if it has the expected generation, or {@link #ANY_GENERATION}. */
    record SetContent(long session, long instance, Bytes content, long expected) implements LockCommand {}

    /** Replaces the names of the access lists if they have the expected generation, or {@link #ANY_GENERATION}. */
    record SetAcl(long session, long instance, AclNames acl, long expected) implements LockCommand {}

    /**
     * Acquires the lock of a node. A client can repeat the command: a handle never holds a lock twice.
     *
     * @param mayWait true if the request waits for the lock
     * @param delayMillis the lock delay, at most {@link LockHold#MAX_DELAY_MILLIS}
     * @param wantsFence true if the holder needs a fence, see {@link LockFences}
     */
    record Acquire(
            long session, long handle, long instance, Mode mode, boolean mayWait, int delayMillis, boolean wantsFence)
            implements LockCommand {
        /** Returns the same command with another way to treat a lock that is not free. */
        public Acquire withWaiting(boolean wait) {
            return new Acquire(session, handle, instance, mode, wait, delayMillis, wantsFence);
        }
    }

    /** Releases a lock, or removes the request that waits for it. */
    record Release(long session, long handle, long instance) implements LockCommand {}

    /** Ends the lock delay of a failed holder. Only the master sends this command. */
    record EndDelay(long session, long handle, long instance) implements LockCommand {}

    /**
     * Adds a key for sequencers.
     *
     * @param session a session of a super user; 0 for the first key, which the master adds
     */
    record AddKey(long session, SigningKey key) implements LockCommand {}

    /** Sets {@link CellState#stretch}. Only the master sends this command. */
    record SetStretch(int factor) implements LockCommand {}

    /**
     * Records the ensemble that grants the locks. If the state comes from another one, the cell takes its place. Only the master sends
     * this command, from feature level 2 on.
     */
    record Adopt(long ensemble) implements LockCommand {}

    /** Ends the {@link CellDelay} with this number. Only the master sends this command. */
    record EndCellDelay(long number) implements LockCommand {}

    /** Adds a path to the {@link CacheMarks} of a session. Only the master sends this command, from feature level 2 on. */
    record MarkCached(long session, Bytes path) implements LockCommand {}

    /**
     * Shows all servers that the master grants leases to a session that it has inherited. It changes no state. Only the master sends this
     * command, from feature level 3 on.
     */
    record Renew(long session) implements LockCommand {}

    /**
     * Takes a session from its client. No master extends its lease any more, so it ends with that. Any server sends this command for an
     * admin, from feature level 4 on.
     */
    record Revoke(long session) implements LockCommand {}

    /** Applies a {@link SetContent}, {@link SetAcl} or {@link Delete} only while a lock is held as a sequencer describes. */
    record Fenced(Sequencer sequencer, LockCommand change) implements LockCommand {}
}
