package synod.transactions.xa;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/**
 * The answer of a resource to one call.
 *
 * @param code a constant of {@link XAException}, {@code XA_OK} only for a normal return, or {@link #FAILED}
 * @param cause the exception of the driver, or null
 */
public record XaAnswer(int code, @Nullable Exception cause) {
    /** The code of an exception that has none. H2 uses 0 for all its errors, which must not look like success. */
    public static final int FAILED = Integer.MIN_VALUE;

    /** A call that returns a code. */
    interface Request {
        int send() throws XAException;
    }

    /** A call without a result. */
    public interface Order {
        /** Calls the resource. */
        void send() throws XAException;
    }

    static XaAnswer ofVote(Request request) {
        try {
            return new XaAnswer(request.send(), null);
        } catch (XAException e) {
            boolean isSuccess = e.errorCode == XAResource.XA_OK || e.errorCode == XAResource.XA_RDONLY;
            return new XaAnswer(isSuccess ? FAILED : e.errorCode, e);
        } catch (RuntimeException e) {
            return new XaAnswer(FAILED, e);
        }
    }

    /** Makes a call, and returns its failure instead of throwing it. */
    public static XaAnswer of(Order order) {
        return ofVote(() -> {
            order.send();
            return XAResource.XA_OK;
        });
    }

    /** Returns true for a normal return. */
    public boolean isOk() {
        return code == XAResource.XA_OK;
    }

    /** Returns true if the resource says that it has rolled the branch back. */
    public boolean isRolledBack() {
        return code >= XAException.XA_RBBASE && code <= XAException.XA_RBEND;
    }

    @Override
    public String toString() {
        String name = switch (code) {
            case XAResource.XA_OK -> "XA_OK";
            case XAException.XA_RETRY -> "XA_RETRY";
            case XAException.XA_HEURCOM -> "XA_HEURCOM";
            case XAException.XA_HEURRB -> "XA_HEURRB";
            case XAException.XA_HEURMIX -> "XA_HEURMIX";
            case XAException.XA_HEURHAZ -> "XA_HEURHAZ";
            case XAException.XAER_NOTA -> "XAER_NOTA";
            case XAException.XAER_RMERR -> "XAER_RMERR";
            case XAException.XAER_RMFAIL -> "XAER_RMFAIL";
            case XAException.XAER_PROTO -> "XAER_PROTO";
            case XAException.XAER_INVAL -> "XAER_INVAL";
            case FAILED -> "error";
            default -> isRolledBack() ? "XA_RB" + code : "XA code " + code;
        };
        return cause == null || cause.getMessage() == null ? name : name + ": " + cause.getMessage();
    }
}
