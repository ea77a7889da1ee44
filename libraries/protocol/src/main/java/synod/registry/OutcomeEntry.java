package synod.registry;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;

/**
 * The registered outcome of a transaction.
 *
 * @param order grows with each new entry of the realm. It shows without a clock that an entry is older than a scan
 * @param timeMillis the time of the entry in the log, only for people
 * @param note the name and the reason of an operator who has changed the entry, or empty
 * @param branches for a commit, all prepared branches; for an abort, only those with a heuristic result
 * @param marker empty, or the database whose commit marker has the outcome. Until then the entry is neither committed nor aborted
 */
public record OutcomeEntry(
        GlobalId id,
        boolean isCommitted,
        long order,
        long timeMillis,
        String note,
        List<BranchRecord> branches,
        String marker) {
    /** Copies the branches. */
    public OutcomeEntry {
        branches = List.copyOf(branches);
    }

    public OutcomeEntry(
            GlobalId id, boolean isCommitted, long order, long timeMillis, String note, List<BranchRecord> branches) {
        this(id, isCommitted, order, timeMillis, note, branches, "");
    }

    /** Returns true if only a commit marker has the outcome. */
    public boolean isDelegated() {
        return !marker.isEmpty();
    }

    /** Returns the branch with a number, or null. */
    public @Nullable BranchRecord branch(int number) {
        for (BranchRecord branch : branches) {
            if (branch.number() == number) {
                return branch;
            }
        }
        return null;
    }

    /** Returns true if a branch has recorded this fingerprint for a resource. */
    public boolean hasFingerprint(String resource, Fingerprint fingerprint) {
        return branches.stream()
                .anyMatch(branch -> fingerprint.equals(
                        BranchDetail.of(branch).fingerprints().get(resource)));
    }

    /** Returns true if no branch needs more work. */
    public boolean isFinished() {
        return branches.stream().allMatch(branch -> branch.state().isFinished());
    }

    /** Returns the share of this entry in {@link RegistryLimits#items}. */
    public int items() {
        return 1 + branches.size();
    }

    public OutcomeEntry with(String nextNote, List<BranchRecord> nextBranches) {
        return new OutcomeEntry(id, isCommitted, order, timeMillis, nextNote, nextBranches, marker);
    }

    public void write(ByteWriter out) {
        id.write(out);
        out.writeBoolean(isCommitted);
        out.writeLong(order);
        out.writeLong(timeMillis);
        out.writeText(note);
        out.writeList(branches, BranchRecord::write);
        out.writeText(marker);
    }

    public static OutcomeEntry read(ByteReader in) throws MalformedBytesException {
        return new OutcomeEntry(
                GlobalId.read(in),
                in.readBoolean(),
                in.readLong(),
                in.readLong(),
                in.readText(),
                in.readList(BranchRecord::read),
                in.readText());
    }
}
