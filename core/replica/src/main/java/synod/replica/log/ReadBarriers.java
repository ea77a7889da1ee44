package synod.replica.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.multipaxos.AskerVote;
import synod.replica.wire.peer.PeerMessage;

/**
 * Asks the leader up to which slot a read must wait. On the leader, it also answers the other servers.
 *
 * <p>A server asks at the end of the batch of inputs that opened the barrier, with a time that was read after these
 * inputs. So an answer that depends on a lease is valid at a time after all reads of the barrier had arrived.
 */
public final class ReadBarriers {
    /** The session timers of the leader. */
    @FunctionalInterface
    public interface SessionTimers {
        /** Restarts the timer of a session. Returns false if the session is about to end, or has another attachment. */
        boolean renew(long session, long attachment);
    }

    private record Remote(
            NodeId peer,
            long token,
            Confirmation confirmation,
            @Nullable AskerVote vote) {}

    private static final long[] NO_SESSIONS = {};

    /** The maximum number of questions from other servers in one batch of inputs. Further ones are refused and asked again later. */
    private static final int MAX_REMOTES = 10_000;

    private static final long REFUSED = -1;

    private final NodeId self;
    private final PeerPort ports;
    private final OrderedLog log;
    private final LongSupplier appliedSlot;
    private final List<ReadBarrier> unconfirmed = new ArrayList<>();
    /** Questions of other servers that arrived in this batch of inputs. */
    private final List<Remote> arrived = new ArrayList<>();

    private final ArrayDeque<ReadBarrier> confirmed = new ArrayDeque<>();
    private final LongMap<LongConsumer> asked = new LongMap<>();
    private final List<ReadBarrier> openRenewals = new ArrayList<>();
    private @Nullable ReadBarrier open;
    private SessionTimers timers = (session, attachment) -> false;
    private long lastToken;

    /** @param coin 64 random bits, so that a late answer to an earlier start of this server fits no question */
    public ReadBarriers(NodeId self, PeerPort ports, OrderedLog log, LongSupplier appliedSlot, long coin) {
        this.lastToken = coin >>> 2;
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

    /** Returns a barrier of its own for {@link CommandLog#awaitRenewal}. */
    public ReadBarrier openRenewal(long session, long attachment, BooleanSupplier isWanted) {
        ReadBarrier barrier = new ReadBarrier(appliedSlot);
        barrier.renewedSession = session;
        barrier.renewedAttachment = attachment;
        barrier.isWanted = isWanted;
        openRenewals.add(barrier);
        return barrier;
    }

    /** Connects the timers for the time in which this server leads. */
    public void renewWith(SessionTimers own) {
        timers = own;
    }

    /** Asks the leader about the barriers of this batch of inputs. */
    public void endOfBatch(long now) {
        ReadBarrier barrier = open;
        if (barrier != null) {
            open = null;
            askFirst(barrier, now);
        }
        for (ReadBarrier renewal : openRenewals) {
            askFirst(renewal, now);
        }
        openRenewals.clear();
        for (Remote remote : arrived) {
            log.readIndex(remote.token, remote.confirmation, remote.peer, remote.vote);
        }
        arrived.clear();
    }

    private void askFirst(ReadBarrier barrier, long now) {
        unconfirmed.add(barrier);
        barrier.token = ++lastToken;
        asked.put(barrier.token, slot -> confirm(barrier, slot));
        ask(barrier, now);
    }

    private void forgetUnwanted() {
        unconfirmed.removeIf(barrier -> {
            boolean isUnwanted = !barrier.isWanted.getAsBoolean();
            if (isUnwanted) {
                forget(barrier.token);
            }
            return isUnwanted;
        });
    }

    /** Asks again about every unanswered barrier. To be called for a new leader, or a new link to it. */
    public void askAgain(long now) {
        forgetUnwanted();
        for (ReadBarrier barrier : unconfirmed) {
            ask(barrier, now);
        }
        if (!confirmed.isEmpty()) {
            // The log of a new leader can end below the slots that its predecessor has named.
            open().needsQuorum = true;
        }
    }

    /** Asks again about barriers that were not answered in time. */
    public void onTick(long now, long retransmitNanos) {
        forgetUnwanted();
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
        if (barrier.renewedSession == 0) {
            ask(barrier.token, barrier.needsQuorum ? Confirmation.QUORUM : Confirmation.LEASE, NO_SESSIONS);
        } else if (!log.isLeading()) {
            toLeader(new PeerMessage.Renewal(barrier.token, barrier.renewedSession, barrier.renewedAttachment));
        } else if (timers.renew(barrier.renewedSession, barrier.renewedAttachment)) {
            log.readIndex(barrier.token, Confirmation.QUORUM, null, null);
        }
    }

    /**
     * Reports sessions to another leader, and asks the leader for a slot that a quorum confirms afterwards.
     *
     * @param mayWait true if the next regular round of heartbeats is early enough
     * @param answer receives the slot, or -1, unless a message is lost
     * @return the token for {@link #forget}
     */
    public long askOnce(long[] sessions, boolean mayWait, LongConsumer answer) {
        long token = ++lastToken;
        asked.put(token, slot -> {
            lowerEarlier(token, slot);
            answer.accept(slot);
        });
        ask(token, mayWait ? Confirmation.NEXT_ROUND : Confirmation.QUORUM, sessions);
        return token;
    }

    /**
     * The answer of a quorum is also new enough for all earlier questions. It is lower than theirs if a slot was not chosen, or after a
     * disk rollback. An idle ensemble would then never reach the slot that they wait for.
     */
    private void lowerEarlier(long token, long slot) {
        for (ReadBarrier barrier : confirmed) {
            if (barrier.token < token && slot >= 0) {
                barrier.lowerTo(slot);
            }
        }
    }

    /** Ignores further answers to a question. */
    public void forget(long token) {
        asked.remove(token);
    }

    private void ask(long token, Confirmation confirmation, long[] sessions) {
        if (log.isLeading()) {
            log.readIndex(token, confirmation, null, null);
            return;
        }
        // A routine report gets its answer with the next heartbeat, which wakes this server anyway.
        boolean mayWait = confirmation == Confirmation.NEXT_ROUND;
        AskerVote vote = mayWait ? null : log.askerVote();
        if (confirmation == Confirmation.LEASE && vote == null) {
            toLeader(new PeerMessage.Barrier(token));
        } else {
            toLeader(new PeerMessage.QuorumBarrier(token, new PeerMessage.Touches(sessions), mayWait, vote));
        }
    }

    private void toLeader(PeerMessage question) {
        NodeId leader = log.leader();
        if (leader != null && !leader.equals(self)) {
            ports.send(leader, question);
        }
    }

    /** Another server asks this one. */
    public void onAsked(NodeId peer, long token, Confirmation confirmation, @Nullable AskerVote vote) {
        if (!log.isLeading() || arrived.size() >= MAX_REMOTES) {
            ports.send(peer, new PeerMessage.BarrierReply(token, REFUSED));
            return;
        }
        arrived.add(new Remote(peer, token, confirmation, vote));
    }

    /** The leader has answered. A barrier that was refused is asked about again later. */
    public void onAnswered(long token, long slot) {
        LongConsumer answer = asked.find(token);
        if (answer != null) {
            answer.accept(slot);
        }
    }

    /** This server's own log has answered; {@code slot} is -1 if it cannot. */
    public void onReadIndex(@Nullable NodeId asker, long token, long slot) {
        if (asker != null) {
            ports.send(asker, new PeerMessage.BarrierReply(token, slot));
        } else {
            onAnswered(token, slot);
        }
    }

    private void confirm(ReadBarrier barrier, long slot) {
        if (slot < 0) {
            return;
        }
        if (barrier.needsQuorum) {
            lowerEarlier(barrier.token, slot);
        }
        if (barrier.isConfirmed()) {
            barrier.lowerTo(slot);
        } else {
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
            forget(barrier.token);
            if (barrier.opensService) {
                opensService.run();
            }
            barrier.forEachWaiting(readable);
        }
    }
}
