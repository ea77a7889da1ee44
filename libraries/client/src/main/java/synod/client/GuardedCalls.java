package synod.client;

import java.time.Duration;
import java.util.function.LongSupplier;
import synod.resilience.Command;
import synod.resilience.CommandException;
import synod.resilience.Commands;
import synod.resilience.RefusedException;

/**
 * Repeats requests if that is safe, and limits the number of retries, so that clients cannot keep an overloaded server down.
 *
 * <ul>
 *   <li>A read is repeated if its connection breaks. If most reads fail, further ones fail at once for a few seconds.
 *   <li>A write is never repeated after its connection broke, because the server may have executed it.
 *   <li>A request that a busy server has refused was not executed, so both are repeated after the time that the server names.
 * </ul>
 */
final class GuardedCalls {
    /** Sends a request once and waits for the reply. */
    interface Sender {
        Object send(Call<?> request, Deadline deadline) throws InterruptedException;
    }

    /**
     * All attempts share the deadline.
     *
     * @param expiries the number of expired sessions at the time of the call
     */
    private record Job(Call<?> request, Deadline deadline, long expiries) {}

    private final LongSupplier expiries;
    private final Sender sender;
    private final Command<Job, Object> reads;
    private final Command<Job, Object> writes;

    /** @param timeoutMillis the session timeout; a request that takes half of it is slow */
    GuardedCalls(Commands commands, int timeoutMillis, LongSupplier expiries, Sender sender) {
        this.expiries = expiries;
        this.sender = sender;
        this.reads = commands.<Job, Object>named("synod.read")
                .timeout(Duration.ofMillis(timeoutMillis))
                .maxConcurrent(Integer.MAX_VALUE)
                .withoutInterrupt()
                .idempotent()
                .calls(job -> send(job, true));
        this.writes = commands.<Job, Object>named("synod.write")
                .timeout(Duration.ofMillis(timeoutMillis))
                .maxConcurrent(Integer.MAX_VALUE)
                // An interrupt would count as a timeout, and the command would repeat a write that may have run.
                .withoutInterrupt()
                .idempotent()
                .withoutBreaker()
                .calls(job -> send(job, false));
    }

    /** A busy server has refused a request. */
    private static final class ServerBusyException extends RefusedException {
        private static final long serialVersionUID = 1L;

        ServerBusyException(ServerErrorException cause) {
            super("the server is busy", cause.retryAfter());
            initCause(cause);
        }
    }

    /** Returns the reply, or the exception for the caller if a retry would not help. */
    private Object send(Job job, boolean isRead) throws InterruptedException {
        if (!isRead && job.expiries() != expiries.getAsLong()) {
            // The write may rely on an ephemeral znode, which a new session does not have.
            return NotConnectedException.beforeSending(
                    NotConnectedException.Reason.SESSION_EXPIRED,
                    "the session has expired while the write waited for a busy server");
        }
        try {
            return sender.send(job.request(), job.deadline());
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.THROTTLED
                    && e.retryAfter().toNanos() < job.deadline().leftNanos()) {
                throw new ServerBusyException(e);
            }
            return e;
        } catch (NotConnectedException e) {
            if (isRead && e.reason() == NotConnectedException.Reason.CONNECTION_LOST) {
                throw e;
            }
            return e;
        } catch (RuntimeException e) {
            // The request may have left, so it must not be repeated.
            return e;
        }
    }

    /** Sends a request and waits for the reply; see {@link Client#call}. */
    Object call(Call<?> request, Deadline deadline) throws InterruptedException {
        Object reply;
        try {
            reply = (request.isWrite() ? writes : reads).get(new Job(request, deadline, expiries.getAsLong()));
        } catch (CommandException e) {
            reply = reason(e);
        }
        if (reply instanceof RuntimeException failure) {
            throw failure;
        }
        return reply;
    }

    private static RuntimeException reason(CommandException failure) throws InterruptedException {
        Throwable cause = failure.getCause();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (cause instanceof ServerBusyException busy && busy.getCause() instanceof ServerErrorException error) {
            return error;
        }
        return cause instanceof NotConnectedException lost
                ? lost
                : new NotConnectedException(
                        "most of the last requests failed; the client tries again in a few seconds");
    }
}
