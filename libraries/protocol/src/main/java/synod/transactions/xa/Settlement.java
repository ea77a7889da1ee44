package synod.transactions.xa;

import javax.transaction.xa.XAException;
import org.jspecify.annotations.Nullable;
import synod.registry.GlobalId;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.Ruling;

/** Copies the outcome of a transaction from its commit marker into the registry. The coordinator and recovery share this (rule R10). */
final class Settlement {
    private Settlement() {}

    /**
     * Looks for the marker, and settles. Only the answer of the registry counts: the marker is also missing if another manager has
     * settled the transaction already.
     *
     * @return null if the database or the registry has not answered
     */
    static @Nullable Ruling ask(XaHost host, CommitMarkers markers, GlobalId id) {
        boolean isCommitted;
        try {
            isCommitted = markers.isCommitted(id);
        } catch (XAException | RuntimeException e) {
            host.note(XaEvent.BRANCH_LEFT, "transaction " + id + " waits for its commit marker: " + e);
            return null;
        }
        return settle(host, markers, id, isCommitted);
    }

    /** Stores an outcome, and then deletes the marker. Returns null if the registry has not answered. */
    static @Nullable Ruling settle(XaHost host, CommitMarkers markers, GlobalId id, boolean isCommitted) {
        RegistryReply reply = host.call(new RegistryCommand.Settle(id, isCommitted));
        Ruling ruling = reply == null ? null : reply.rulings().get(0);
        // Until the registry has the outcome, the marker is its only record.
        if (isCommitted && (ruling == Ruling.COMMITTED || ruling == Ruling.FENCED)) {
            XaAnswer answer = XaAnswer.of(() -> markers.delete(id));
            if (!answer.isOk()) {
                host.note(XaEvent.BRANCH_LEFT, "the commit marker of transaction " + id + " stays: " + answer);
            }
        }
        return ruling;
    }
}
