package synod.replica.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.replica.wire.peer.PeerMessage;

/**
 * Asks the leader up to which slot a read must wait. On the leader, it also answers the other servers.
 *
 * <p>A server asks at the end of the batch of inputs that opened the barrier, with a time that was read after these
 * inputs. So an answer that depends on a lease is valid at a time after all reads of the barrier had arrived.
 */
public final class ReadBarriers {
    private record Remote(NodeId peer, long token) {}

    /** The maximum number of open questions from other servers. Further ones are refused and asked again later. */
    private static final int MAX_REMOTES = 10_000;

    private static final long REFUSED = -1;

    private final NodeId self;
    private final PeerPort ports;
    private final OrderedLog log;
    private final LongSupplier appliedSlot;
    private final List<ReadBarrier> unconfirmed = new ArrayList<>();
    /** Questions of other servers that arrived in this batch of inputs. */
    private final List<Long> arrived = new ArrayList<>();

    private final ArrayDeque<ReadBarrier> confirmed = new ArrayDeque<>();
    private final LongMap<ReadBarrier> asked = new LongMap<>();
    private final LongMap<Remote> remotes = new LongMap<>();
    private @Nullable ReadBarrier open;
    private long lastToken;

    public ReadBarriers(NodeId self, PeerPort ports, OrderedLog log, LongSupplier appliedSlot) {
        this.self = self;
        this.ports = ports;
        this.log = log;
        this.appliedSlot = appliedSlot;
    }

    /** Returns the barrier of this batch of inputs. */
    public ReadBarrier open() {
        ReadBarrier barrier = open;
        if (barrier == null) {
            barrier = new ReadBarrier(appliedSlot);
            open = barrier;
        }
        return barrier;
    }

    /** Asks the leader about the barrier of this batch of inputs. */
    public void endOfBatch(long now) {
        ReadBarrier barrier = open;
        if (barrier != null) {
            open = null;
            unconfirmed.add(barrier);
            ask(barrier, now);
        }
        for (long token : arrived) {
            log.readIndex(token);
        }
        arrived.clear();
    }

    /** Asks again about every unanswered barrier. To be called for a new leader, or a new link to it. */
    public void askAgain(long now) {
        asked.clear();
        for (ReadBarrier barrier : unconfirmed) {
            ask(barrier, now);
        }
    }

    /** Asks again about barriers that were not answered in time. */
    public void onTick(long now, long retransmitNanos) {
        for (ReadBarrier barrier : unconfirmed) {
            if (now - barrier.askedAtNanos >= retransmitNanos) {
                ask(barrier, now);
            }
        }
    }

    /** Returns when {@link #onTick} is due. */
    public long deadline(long retransmitNanos) {
        long due = Long.MAX_VALUE;
        for (ReadBarrier barrier : unconfirmed) {
            due = Math.min(due, barrier.askedAtNanos + retransmitNanos);
        }
        return due;
    }

    private void ask(ReadBarrier barrier, long now) {
        barrier.askedAtNanos = now;
        NodeId current = log.leader();
        if (log.isLeading()) {
            asked.put(++lastToken, barrier);
            log.readIndex(lastToken);
        } else if (current != null && !current.equals(self)) {
            asked.put(++lastToken, barrier);
            ports.send(current, new PeerMessage.Barrier(lastToken));
        }
    }

    /** Another server asks this one. */
    public void onAsked(NodeId peer, long token) {
        if (!log.isLeading() || remotes.size() >= MAX_REMOTES) {
            ports.send(peer, new PeerMessage.BarrierReply(token, REFUSED));
            return;
        }
        remotes.put(++lastToken, new Remote(peer, token));
        arrived.add(lastToken);
    }

    /** The leader has answered. A barrier that was refused is asked about again later. */
    public void onAnswered(long token, long slot) {
        ReadBarrier barrier = asked.remove(token);
        if (slot >= 0) {
            confirm(barrier, slot);
        }
    }

    /** This server's own log has answered; {@code slot} is -1 if it cannot. */
    public void onReadIndex(long token, long slot) {
        Remote remote = remotes.remove(token);
        if (remote != null) {
            ports.send(remote.peer, new PeerMessage.BarrierReply(remote.token, slot));
            return;
        }
        ReadBarrier barrier = asked.remove(token);
        if (slot != REFUSED) {
            confirm(barrier, slot);
        }
    }

    private void confirm(@Nullable ReadBarrier barrier, long slot) {
        if (barrier != null && !barrier.isConfirmed()) {
            barrier.confirm(slot);
            unconfirmed.remove(barrier);
            confirmed.addLast(barrier);
        }
    }

    /** Reports each waiter whose barrier the applied state has passed. */
    public void release(ReadBarrier.Receiver readable, Runnable opensService) {
        for (int i = confirmed.size(); i > 0; i--) {
            ReadBarrier barrier = confirmed.removeFirst();
            if (!barrier.isPassed()) {
                confirmed.addLast(barrier);
                continue;
            }
            if (barrier.opensService) {
                opensService.run();
            }
            barrier.forEachWaiting(readable);
        }
    }
}
