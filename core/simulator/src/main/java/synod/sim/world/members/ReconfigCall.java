package synod.sim.world.members;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import synod.sim.host.ViolationException;
import synod.tree.ErrorCode;

/**
 * One reconfig of a client. It must change the list that was chosen before it, at most once. A refusal means that it never has an
 * effect.
 */
final class ReconfigCall {
    private final ChosenLists chosen;
    private final WantedChange change;
    private final boolean isAllowed;
    private final int seen;
    private final boolean hasVersion;
    private final int sentAt;
    private boolean isRefused;
    private boolean hasEffect;

    /**
     * @param isAllowed true if the client has the permission
     * @param seen the lowest index that the list can have which the client has read last on this connection
     * @param hasVersion true if the request has the version of that list
     */
    ReconfigCall(ChosenLists chosen, WantedChange change, boolean isAllowed, int seen, boolean hasVersion) {
        this.chosen = chosen;
        this.change = change;
        this.isAllowed = isAllowed;
        this.seen = seen;
        this.hasVersion = hasVersion;
        this.sentAt = chosen.last();
    }

    /** A log has chosen another list. */
    void onChosen(ChosenLists log) {
        int index = log.last();
        if (log == chosen && change.isIn(log.at(index)) && !change.isIn(log.at(index - 1))) {
            require(!isRefused && !hasEffect, "has an effect after its refusal, or a second one");
            require(isResult(index - 1, index), "changes " + log.at(index - 1) + " to " + log.at(index));
            hasEffect = true;
        }
    }

    private boolean isResult(int before, int after) {
        Map<Integer, String> base = chosen.at(before);
        return isAllowed
                && (!hasVersion || base.equals(chosen.at(seen)))
                && change.isValidFor(base)
                && change.applyTo(base).equals(chosen.at(after));
    }

    /** Judges a success reply, and returns the index of the oldest list that it may show. */
    int onSuccess() {
        for (int index = sentAt; index <= chosen.last(); index++) {
            // A request that asks for the present list needs no new one.
            if (isResult(index, index) || (index > sentAt && isResult(index - 1, index))) {
                return index;
            }
        }
        throw broken("succeeds, but its list is not chosen");
    }

    void onRefused(ErrorCode code) {
        isRefused = true;
        require(!hasEffect, "is chosen, but gets " + code);
        List<Map<Integer, String>> possible =
                IntStream.rangeClosed(seen, chosen.last()).mapToObj(chosen::at).toList();
        boolean hasReason = switch (code) {
            case BAD_VERSION -> hasVersion && possible.size() > 1;
            case BAD_ARGUMENTS -> !possible.stream().allMatch(change::isValidFor);
            case NO_AUTH -> !isAllowed;
            case UNIMPLEMENTED -> possible.stream().anyMatch(list -> list.size() == 1);
            case RECONFIG_IN_PROGRESS, NEW_CONFIG_NO_QUORUM, THROTTLED_OP, SESSION_EXPIRED, SESSION_MOVED -> true;
            default -> false;
        };
        require(hasReason, "gets " + code + " without a reason");
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw broken(otherwise);
        }
    }

    private ViolationException broken(String finding) {
        return new ViolationException("the reconfig " + change
                + (hasVersion ? " with the version of " : " after a read of ") + chosen.at(seen) + " " + finding);
    }
}
