package synod.replica.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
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
    /** The session timers of the leader. */
    @FunctionalInterface
    public interface SessionTimers {
        /** Restarts the timer of a session. Returns false if the session is about to end, or has another attachment. */
        boolean renew(long session, long attachment);
    }

    private record Remote(NodeId peer, long token, Confirmation confirmation) {}

    private static final long[] NO_SESSIONS = {};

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
    private final LongMap<LongConsumer> asked = new LongMap<>();
    private final LongMap<Remote> remotes = new LongMap<>();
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
        for (long token : arrived) {
            log.readIndex(token, Objects.requireNonNull(remotes.find(token)).confirmation);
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
            log.readIndex(barrier.token, Confirmation.QUORUM);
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
            lowerOpening(token, slot);
            answer.accept(slot);
        });
        ask(token, mayWait ? Confirmation.NEXT_ROUND : Confirmation.QUORUM, sessions);
        return token;
    }

    /** A disk rollback can shorten the log. An idle ensemble would then never reach the slot that a start waits for. */
    private void lowerOpening(long token, long slot) {
        for (ReadBarrier barrier : confirmed) {
            if (barrier.opensService && barrier.token < token && slot >= 0) {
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
            log.readIndex(token, confirmation);
        } else if (confirmation == Confirmation.LEASE) {
            toLeader(new PeerMessage.Barrier(token));
        } else {
            toLeader(new PeerMessage.QuorumBarrier(
                    token, new PeerMessage.Touches(sessions), confirmation == Confirmation.NEXT_ROUND));
        }
    }

    private void toLeader(PeerMessage question) {
        NodeId leader = log.leader();
        if (leader != null && !leader.equals(self)) {
            ports.send(leader, question);
        }
    }

    /** Another server asks this one. */
    public void onAsked(NodeId peer, long token, Confirmation confirmation) {
        if (!log.isLeading() || remotes.size() >= MAX_REMOTES) {
            ports.send(peer, new PeerMessage.BarrierReply(token, REFUSED));
            return;
        }
        remotes.put(++lastToken, new Remote(peer, token, confirmation));
        arrived.add(lastToken);
    }

    /** The leader has answered. A barrier that was refused is asked about again later. */
    public void onAnswered(long token, long slot) {
        LongConsumer answer = asked.find(token);
        if (answer != null) {
            answer.accept(slot);
        }
    }

    /** This server's own log has answered; {@code slot} is -1 if it cannot. */
    public void onReadIndex(long token, long slot) {
        Remote remote = remotes.remove(token);
        if (remote != null) {
            ports.send(remote.peer, new PeerMessage.BarrierReply(remote.token, slot));
            return;
        }
        onAnswered(token, slot);
    }

    private void confirm(ReadBarrier barrier, long slot) {
        if (slot >= 0) {
            forget(barrier.token);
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
