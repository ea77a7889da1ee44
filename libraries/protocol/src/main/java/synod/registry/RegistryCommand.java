package synod.registry;

import java.util.List;
import synod.kernel.FeatureLevel;

/** A command for one realm of the registry. Every command can be repeated safely. */
public sealed interface RegistryCommand {
    /** Returns the lowest feature level whose servers know this command. */
    default int featureLevel() {
        return this instanceof Relocate ? FeatureLevel.SEVENTH : FeatureLevel.NONE;
    }

    /**
     * Opens an epoch for the session of the sender, and closes the former epoch of the instance. The reply lists the new epoch,
     * or none if a limit is reached.
     *
     * @param nonce a random number. The first one of a realm becomes a part of its origin
     */
    record Open(String instance, long nonce) implements RegistryCommand {}

    /** Closes an epoch. */
    record Close(EpochId epoch) implements RegistryCommand {}

    /** Commits a transaction, unless it has an outcome or its epoch is closed. The reply has one ruling. */
    record Decide(GlobalId id, List<BranchRecord> branches) implements RegistryCommand {}

    /**
     * Leaves the outcome to the commit marker in a database without XA, under the same conditions as {@link Decide}. The reply has
     * one ruling.
     *
     * @param marker the name of that database
     */
    record Delegate(GlobalId id, List<BranchRecord> branches, String marker) implements RegistryCommand {}

    /** Gives a delegated transaction the outcome of its marker, and changes no other one. The reply has one ruling. */
    record Settle(GlobalId id, boolean isCommitted) implements RegistryCommand {}

    /**
     * Asks for outcomes. It aborts undecided transactions of the sender's epoch, and leaves those of other open epochs alone.
     * The reply has a ruling for each id, and the entries that exist.
     */
    record Resolve(EpochId sender, List<GlobalId> ids) implements RegistryCommand {}

    /** Records the progress of branches. While an epoch is open, only its own manager reports on it. */
    record Report(EpochId sender, List<Progress> branches) implements RegistryCommand {}

    /** The new state of a branch, with the outcome that the sender has learnt from the registry. */
    record Progress(GlobalId id, boolean isCommitted, BranchRecord branch) {}

    /** Closes the epochs whose sessions have ended. The reply lists the open ones. */
    record Sweep() implements RegistryCommand {}

    /** Reads the open epochs, and a page of the entries after an id. */
    record Read(GlobalId after) implements RegistryCommand {}

    /** Aborts a transaction for an operator, unless it has an outcome. The reply has one ruling, and the entry. */
    record Abort(GlobalId id, String note) implements RegistryCommand {}

    /**
     * Clears the heuristic results of a transaction for an operator. The reply has the entry if it still exists.
     *
     * @param resource empty, or a resource that is gone for ever. Its branches then count as finished
     */
    record Forget(GlobalId id, String resource, String note) implements RegistryCommand {}

    /**
     * Replaces a fingerprint in the entry of a transaction, for an operator who knows that both mean the same resource. The reply
     * has one ruling, and the entry if it exists.
     */
    record Relocate(GlobalId id, String resource, Fingerprint from, Fingerprint to, String note)
            implements RegistryCommand {}
}
