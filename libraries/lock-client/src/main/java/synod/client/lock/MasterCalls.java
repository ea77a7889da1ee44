package synod.client.lock;

import synod.client.lock.GrpcCalls.Sender;
import synod.locking.CallRetries;

/** Sends any call to the master, and waits for its result. While the lease is not valid, calls wait for a master. */
final class MasterCalls {
    private final CallRetries retries;
    private final GrpcCalls port;

    MasterCalls(CallRetries retries, GrpcCalls port) {
        this.retries = retries;
        this.port = port;
    }

    /**
     * Sends a call that can be sent again without harm.
     *
     * @throws LockServiceException if the master refuses it
     */
    <R> R repeat(Sender<R> sender) throws InterruptedException {
        return CallerThreads.result(retries.repeat(attempt -> port.send(attempt, sender)));
    }

    /**
     * Sends a change, which must not be applied twice.
     *
     * @throws LockServiceException if the master refuses it, or if there is no reply
     */
    <R> R once(Sender<R> sender) throws InterruptedException {
        return CallerThreads.result(retries.once(attempt -> port.send(attempt, sender)));
    }
}
