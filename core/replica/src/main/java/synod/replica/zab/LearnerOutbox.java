package synod.replica.zab;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.wire.quorum.QuorumPacket;
import synod.replica.wire.quorum.SnapshotStreamWriter;

/** The packets and the state that wait for one learner. They are encoded only as fast as the connection takes them. */
final class LearnerOutbox {
    /** The socket buffer is confirmed in this many parts, so that it never runs empty. */
    private static final int PARTS = 4;

    private final long connection;
    private final QuorumPort port;
    private final ZabMemory memory;

    /** Packets, and the state after a SNAP packet. */
    private final ArrayDeque<Object> waiting = new ArrayDeque<>();

    private final ArrayDeque<QuorumPacket> openProposals = new ArrayDeque<>(0);
    private boolean hasInitialHistory;
    private long backlogBytes;

    /** The encoded bytes of the oldest item that the connection has not taken yet. */
    private Bytes rest = Bytes.EMPTY;

    private long writtenBytes;
    private long sentBytes;

    /** The values of {@link #writtenBytes} for which a confirmation is expected. */
    private final ArrayDeque<Long> asked = new ArrayDeque<>();

    private long askedBytes;

    /** The approximate length of the state that is being sent; 0 if there is none. */
    private long stateBytes;

    /** The number of waiting items up to the end of the initial history. */
    private int initialItems;

    /** The value of {@link #writtenBytes} at the end of the initial history, as far as it is written. */
    private long initialBytes;

    private long initialBacklogBytes;
    private long progressNanos;

    LearnerOutbox(long connection, QuorumPort port, ZabMemory memory) {
        this.connection = connection;
        this.port = port;
        this.memory = memory;
    }

    void add(long now, QuorumPacket packet) {
        if (waiting.isEmpty() && rest.length() == 0) {
            progressNanos = now;
        }
        waiting.addLast(packet);
        backlogBytes += ZabMemory.cost(packet);
        write();
    }

    /** Adds the state that follows a SNAP packet. */
    void add(SnapshotStreamWriter state, long approximateBytes) {
        waiting.addLast(state);
        stateBytes = Math.max(1, approximateBytes);
        write();
    }

    /**
     * Adds an open proposal for a follower of Apache ZooKeeper. During the initial history it waits for NEWLEADER: releases before
     * 3.9.3 fail at the commit of a proposal that has arrived earlier (ZOOKEEPER-4394).
     */
    void addOpenProposal(long now, QuorumPacket packet) {
        if (hasInitialHistory) {
            add(now, packet);
        } else {
            openProposals.add(packet);
        }
    }

    /** Marks everything that was added so far as the initial history. */
    void endInitialHistory(long now) {
        openProposals.forEach(packet -> add(now, packet));
        openProposals.clear();
        hasInitialHistory = true;
        initialItems = waiting.size();
        initialBacklogBytes = backlogBytes;
        initialBytes = writtenBytes + rest.length();
    }

    /**
     * Takes a confirmation of the port.
     *
     * @return true if the learner has taken a part of the initial history
     */
    boolean onSent(long now) {
        boolean isInitial = initialItems > 0 || sentBytes < initialBytes;
        sentBytes = asked.removeFirst();
        progressNanos = now;
        write();
        return isInitial;
    }

    private void write() {
        int part = memory.socketBytes() / PARTS;
        while (unsentBytes() < memory.socketBytes() && (rest.length() > 0 || encodeNext(part))) {
            int length = (int) Math.min(Math.min(part, rest.length()), memory.socketBytes() - unsentBytes());
            port.write(connection, rest.slice(0, length));
            rest = length == rest.length() ? Bytes.EMPTY : rest.slice(length, rest.length() - length);
            writtenBytes += length;
            if (writtenBytes - askedBytes >= part) {
                askedBytes = writtenBytes;
                asked.addLast(writtenBytes);
                port.confirmSent(connection);
            }
        }
    }

    private boolean encodeNext(int part) {
        @Nullable Object next = waiting.peekFirst();
        boolean isDone = true;
        if (next instanceof QuorumPacket packet) {
            backlogBytes -= ZabMemory.cost(packet);
            rest = packet.encoded();
        } else if (next instanceof SnapshotStreamWriter state) {
            rest = state.next(part);
            isDone = state.isComplete();
            stateBytes = isDone ? 0 : stateBytes;
        } else {
            return false;
        }
        if (initialItems > 0) {
            initialBytes = writtenBytes + rest.length();
            initialItems -= isDone ? 1 : 0;
        }
        if (isDone) {
            waiting.removeFirst();
        }
        return true;
    }

    /**
     * Returns true if the leader must not propose more for now. While the state is sent, the second half of the limit becomes
     * available step by step. So writes become slower, but they do not stop until the end of the transfer.
     */
    boolean isFull() {
        long limit = memory.backlogBytes();
        if (stateBytes > 0 && sentBytes < stateBytes) {
            limit = (long) (limit * (1 + (double) sentBytes / stateBytes) / 2);
        }
        return backlogBytes >= limit;
    }

    /** Returns the time since which the learner has taken nothing, although bytes wait for it. */
    long progressNanos() {
        return progressNanos;
    }

    /** Returns the part of the backlog above its limit. The initial history has its own limit, and may be longer. */
    long excessBytes() {
        return backlogBytes - Math.max(memory.backlogBytes(), initialBacklogBytes);
    }

    long unsentBytes() {
        return writtenBytes - sentBytes;
    }
}
