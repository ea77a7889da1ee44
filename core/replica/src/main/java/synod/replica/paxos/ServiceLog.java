package synod.replica.paxos;

import java.util.function.BooleanSupplier;
import synod.kernel.ByteWriter;
import synod.kernel.Turn;
import synod.replica.log.CommandLog;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.ReadBarrier;
import synod.replica.log.ReadBarriers;
import synod.replica.log.Service;
import synod.replica.log.Withdrawal;

/** The way of one service's commands into this server's stream of request batches. */
public final class ServiceLog implements CommandLog {
    private final int service;
    private final OutgoingBatches outgoing;
    private final BatchRouter router;
    private final ReadBarriers barriers;
    private final LogApplier applier;
    private int commandAt;
    private int lengthAt;

    /** @param service the id of the service */
    public ServiceLog(
            int service, OutgoingBatches outgoing, BatchRouter router, ReadBarriers barriers, LogApplier applier) {
        this.service = service;
        this.outgoing = outgoing;
        this.router = router;
        this.barriers = barriers;
        this.applier = applier;
    }

    @Override
    public ByteWriter begin() {
        ByteWriter out = outgoing.open();
        commandAt = out.length();
        if (service != Service.ZOOKEEPER) {
            out.writeByte(service);
            lengthAt = out.reserveInt();
        }
        return out;
    }

    @Override
    public void submit(long waiter) {
        if (service != Service.ZOOKEEPER) {
            ByteWriter out = outgoing.open();
            out.setInt(lengthAt, out.length() - lengthAt - Integer.BYTES);
        }
        outgoing.added(waiter, applier.appliedBatches(), router::send);
    }

    @Override
    public void submit(long waiter, Withdrawal withdrawal) {
        outgoing.allow(withdrawal, commandAt);
        submit(waiter);
    }

    @Override
    public long waiter() {
        return applier.waiter();
    }

    @Override
    public long pendingBytes() {
        return outgoing.pendingBytes();
    }

    @Override
    public Turn turn() {
        return applier;
    }

    @Override
    public ReadBarrier awaitRead(long waiter) {
        barriers.open().needsQuorum = true;
        return awaitLeasedRead(waiter);
    }

    @Override
    public ReadBarrier awaitLeasedRead(long waiter) {
        ReadBarrier barrier = barriers.open();
        barrier.await(service, waiter);
        return barrier;
    }

    @Override
    public void awaitRenewal(long session, long attachment, BooleanSupplier isWanted, Runnable then) {
        barriers.openRenewal(session, attachment, isWanted).await(then);
    }
}
