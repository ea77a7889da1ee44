package synod.feature.migration;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.server.files.TransferException;

/**
 * The reaction to evidence that the files of ZooKeeper lack writes.
 *
 * @param refusal the advice that ends the refusal; null to accept the loss with a warning
 */
public record LossPolicy(@Nullable String refusal) {
    /** For an operator who has accepted the loss, and for a member whose leader has the missing writes. */
    public static final LossPolicy ACCEPT = new LossPolicy(null);

    /** For a command that has no option to accept the loss. */
    public static final LossPolicy REFUSE = unless(false, "run synod snapshot import with --accept-loss");

    /** @param consent the step with which the operator accepts the loss */
    public static LossPolicy unless(boolean isAccepted, String consent) {
        return new LossPolicy(
                isAccepted
                        ? null
                        : "Copy the files again, or use the directories of another server. To go on without those writes, "
                                + consent);
    }

    /** Refuses the data if there is any evidence, or else reports it. */
    public void apply(List<String> evidence, Consumer<String> warnings) throws TransferException {
        String prefix = "WRITES MAY BE MISSING: ";
        if (refusal != null && !evidence.isEmpty()) {
            throw new TransferException(prefix + String.join(". ", evidence) + ". " + refusal);
        }
        evidence.forEach(each -> warnings.accept(prefix + each));
    }
}
