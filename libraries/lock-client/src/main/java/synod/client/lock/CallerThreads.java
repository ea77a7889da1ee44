package synod.client.lock;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import synod.client.lock.LockServiceException.Reason;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.ProcessPort;
import synod.locking.Refusal;
import synod.resilience.Environment;
import synod.resilience.RetryBudget;

/** Runs the procedures of {@link synod.locking} on the threads of their callers. All ports block, so each result is finished. */
final class CallerThreads implements ProcessPort {
    /** The context of the handle that makes the present call. Its cancellation ends the call. */
    static final Context.Key<Context> HANDLE = Context.key("synod-handle");

    private final Environment environment = Environment.system();
    private final RetryBudget budget = new RetryBudget(environment);
    private final ClientTasks background;

    CallerThreads(ClientTasks background) {
        this.background = background;
    }

    /**
     * Returns the value of a procedure.
     *
     * @throws LockServiceException if its result is a refusal
     */
    static <T> T result(Pending<T> finished) throws InterruptedException {
        Refusal refusal = finished.refusal();
        if (refusal == null) {
            return finished.value();
        }
        if (refusal.cause() instanceof StatusRuntimeException failure) {
            throw new LockServiceException(failure);
        }
        switch (refusal.kind()) {
            case INTERRUPTED -> throw new InterruptedException();
            case CANCELLED -> throw new LockServiceException(Reason.BAD_HANDLE, "the handle is closed or poisoned");
            case CLOSED -> throw SessionExpiredException.closed();
            case EXPIRED -> throw SessionExpiredException.expired();
            default -> throw new IllegalStateException("no procedure ends with " + refusal);
        }
    }

    /** Makes a blocking call of gRPC. gRPC would send the request of an interrupted thread, and only then notice the interrupt. */
    static <T> Pending<T> call(Supplier<T> call) {
        if (Thread.interrupted()) {
            return interrupted();
        }
        try {
            return Pending.of(call.get());
        } catch (StatusRuntimeException e) {
            return Thread.interrupted() ? interrupted() : refused(e);
        }
    }

    static <T> Pending<T> refused(StatusRuntimeException failure) {
        return Pending.refused(Refusal.of(
                LockServiceException.reason(failure).name(),
                LockServiceException.epoch(failure),
                LockServiceException.master(failure),
                failure));
    }

    /** {@link #result} throws the exception again, after the procedure has cleaned up. */
    static <T> Pending<T> interrupted() {
        return Pending.refused(Refusal.of(Refusal.Kind.INTERRUPTED));
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public double random() {
        return environment.random();
    }

    @Override
    public Pending<Done> pause(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
            return Pending.done();
        } catch (InterruptedException e) {
            return interrupted();
        }
    }

    @Override
    public boolean isCancelled() {
        Context handle = HANDLE.get();
        return handle != null && handle.isCancelled();
    }

    @Override
    public void inBackground(Supplier<Pending<Done>> procedure) {
        background.add(() -> result(procedure.get()));
    }

    @Override
    public void earnRetry() {
        budget.onCall();
    }

    @Override
    public boolean takeRetry() {
        return budget.tryTake();
    }
}
