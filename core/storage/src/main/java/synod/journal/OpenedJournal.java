package synod.journal;

import java.util.ArrayList;
import java.util.List;

/**
 * An opened journal and the findings of its check.
 *
 * @param journal the journal, ready for appends
 * @param findings the findings, in order of their place in the journal
 */
public record OpenedJournal(Journal journal, List<Finding> findings) {
    /** Copies the list. */
    public OpenedJournal {
        findings = List.copyOf(findings);
    }

    /** Returns only the lost records, by ascending position. */
    public List<LostRecords> damage() {
        List<LostRecords> damage = new ArrayList<>();
        for (Finding finding : findings) {
            if (finding instanceof LostRecords lost) {
                damage.add(lost);
            }
        }
        return damage;
    }

    /** Returns true if records of unknown identity were lost. Any promise may have been among them. */
    public boolean isForgetful() {
        return findings.stream().anyMatch(LostRecords.Unknown.class::isInstance);
    }

    /** Returns true if nothing was ever appended to this journal. */
    public boolean isBlank() {
        return journal.lastPosition() == 0;
    }

    /** Returns a random number that tells this journal from all others; never 0. */
    public long diskId() {
        return journal.identity() | 1;
    }
}
