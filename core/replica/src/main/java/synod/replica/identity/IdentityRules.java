package synod.replica.identity;

import org.jspecify.annotations.Nullable;
import synod.replica.Services;
import synod.replica.identity.IdentityFacts.LaterTimeline;
import synod.replica.identity.IdentityFacts.Quorum;
import synod.replica.identity.IdentityFacts.Rival;
import synod.replica.identity.StartStep.Cause;

/** Maps the state of a running member and the facts to its next state. It is a pure function, so a test can try all its inputs. */
final class IdentityRules {
    /**
     * The result.
     *
     * @param state the next state, which also applies if the quarantine does not happen
     * @param quarantine the reason to give up the data, or null
     */
    record Decision(IdentityState state, @Nullable Cause quarantine) {}

    private IdentityRules() {}

    static Decision decide(IdentityState state, IdentityFacts facts) {
        if (state == IdentityState.STOPPING) {
            return new Decision(state, null);
        }
        IdentityState stop = state.isRecorded() ? state : stopOf(facts);
        Cause cause = facts.isOutvoted() ? Cause.DIVERGED : Cause.OUTRANKED;
        Cause replacement = isReplaced(state, facts) ? cause : null;
        if (stop != null) {
            return new Decision(stop, replacement);
        }
        boolean isConflict = isConflict(state, facts.rival());
        return new Decision(
                isConflict ? IdentityState.FOREIGN : withoutConflict(state, facts),
                replacement != null ? replacement : yieldOf(facts, isConflict && facts.rival() != Rival.REMOVED));
    }

    /** A second survivor follows the recovery that it was a part of, or an old server returns after the others have formed a quorum. */
    private static boolean isReplaced(IdentityState state, IdentityFacts facts) {
        // A stopped sole voter still leads its own log, but nobody depends on it.
        boolean isNeeded = facts.quorum() == Quorum.WORKING && !state.isRecorded();
        return !isNeeded && (facts.hasConsent() || facts.later() == LaterTimeline.REPLACING || facts.isOutvoted());
    }

    private static @Nullable IdentityState stopOf(IdentityFacts facts) {
        if (facts.later() != LaterTimeline.NONE) {
            // The voters' site was dark, and observers were recovered in its place. Clients write there now.
            return IdentityState.SUPERSEDED;
        }
        // A machine from a rehearsal has replaced a dead server. It must not take over the next empty one.
        return facts.quorum() == Quorum.FORMING && facts.hearsReplacedQuorum() ? IdentityState.SUSPENDED : null;
    }

    /** A wrongly started server yields at once if it can, so a server that may have clients waits whether the rival lasts. */
    private static boolean isConflict(IdentityState state, Rival rival) {
        return switch (rival) {
            case NONE -> false;
            case NEW -> isBeforeClients(state);
            case LASTING, REMOVED -> true;
        };
    }

    private static boolean isBeforeClients(IdentityState state) {
        return state == IdentityState.STARTING || state == IdentityState.FOREIGN;
    }

    private static IdentityState withoutConflict(IdentityState state, IdentityFacts facts) {
        if (facts.awaitsAnswers() && isBeforeClients(state)) {
            return IdentityState.STARTING;
        }
        return facts.quorum() == Quorum.FORMING ? IdentityState.AWAITING_VOTERS : IdentityState.ACTIVE;
    }

    /** A role has started each host alone, or a voter with data has missed the bootstrap. The side without clients' data makes room. */
    private static @Nullable Cause yieldOf(IdentityFacts facts, boolean hasRival) {
        if (facts.use() == Services.Use.UNWRITTEN && (hasRival || facts.hasRunAlone())) {
            return Cause.UNWRITTEN;
        }
        return facts.use() == Services.Use.EMPTY && hasRival && facts.isOutnumbered() ? Cause.EMPTY_TREE : null;
    }
}
