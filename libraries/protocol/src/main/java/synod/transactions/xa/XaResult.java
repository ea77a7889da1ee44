package synod.transactions.xa;

import org.jspecify.annotations.Nullable;

/**
 * The end of a transaction, for the application.
 *
 * @param reason empty after a normal commit or rollback
 * @param cause the exception of a resource, or null
 */
public record XaResult(Kind kind, String reason, @Nullable Exception cause) {
    /** The outcomes that an application can see. */
    public enum Kind {
        /** All branches are committed, or recovery will commit them. */
        COMMITTED,
        /** No branch is committed, and none will be. */
        ROLLED_BACK,
        /** This manager does not know the outcome. It is the same for all branches. */
        UNKNOWN,
        /** The branches have different results, or may have. */
        HEURISTIC_MIXED,
        /** The outcome is a commit, but all resources have rolled back. */
        HEURISTIC_ROLLBACK
    }
}
