package synod.registry;

import synod.kernel.InvariantViolationException;
import synod.kernel.Rule;

/** The rules of the outcome registry and of the transaction managers that use it. */
public enum RegistryRule implements Rule {
    WRITE_ONCE("R1", "An outcome is written once, and a closed epoch gets no new commit decision."),
    COMMIT_AFTER_DECISION("R2", "A manager commits a prepared branch only after the registry has answered committed."),
    ROLLBACK_AFTER_DECISION(
            "R3", "After a decision was sent, a manager rolls back only if the registry has excluded a commit."),
    ASK_UNTIL_KNOWN("R4", "A manager without an answer asks again, and then reports an unknown outcome."),
    NO_CLOCK("R5", "No outcome depends on a clock or on a unique name: an epoch number is never given twice."),
    NO_RECORD_FOR_ABORTS("R6", "A closed epoch keeps no entry for an abort without a heuristic outcome."),
    KEEP_UNFINISHED("R7", "An entry is removed only when all its branches are finished."),
    READ_THROUGH_LOG("R8", "Every answer of the registry is the result of a command in the log."),
    BOUNDED("R9", "The numbers of realms, epochs, entries and branches are limited."),
    MARKER_DECIDES(
            "R10",
            "A database without XA commits only after the registry points to it, and its marker is the outcome.");

    private final String id;
    private final String sentence;

    RegistryRule(String id, String sentence) {
        this.id = id;
        this.sentence = sentence;
    }

    /** Returns the id of the rule in {@code testing/integration/conformance/atomic-commit.md}. */
    @Override
    public String id() {
        return id;
    }

    /** Throws {@link InvariantViolationException} unless the rule applies to the subject. */
    public void check(boolean isKept, Object subject) {
        if (!isKept) {
            throw broken(String.valueOf(subject));
        }
    }

    @Override
    public String sentence() {
        return sentence;
    }
}
