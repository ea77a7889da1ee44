package synod.transactions.xa;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.registry.BranchDetail;
import synod.registry.BranchRecord;
import synod.registry.Fingerprint;
import synod.registry.OutcomeEntry;

/** Decides for one recovery pass if the resources of this manager are those with which a decision was made (rule J4). */
final class FingerprintCheck {
    enum Verdict {
        /** The answers of the resource count. */
        SAME,
        /** The decision belongs to another deployment, or a resource has moved. */
        OTHER,
        /** A resource that could tell is unreachable, or not registered. */
        UNKNOWN
    }

    private final XaHost host;
    private final Map<String, XaSource> sources = new TreeMap<>();
    private final Map<String, Fingerprint> own = new TreeMap<>();
    private final Set<String> reported = new TreeSet<>();

    FingerprintCheck(XaHost host, List<XaSource> sources) {
        this.host = host;
        sources.forEach(source -> this.sources.put(source.name(), source));
    }

    /** Keeps the fingerprint of the connection that the pass has opened, because the next one can reach another database. */
    void onOpened(XaSource source) {
        own.put(source.name(), source.fingerprint());
    }

    Fingerprint of(String resource) {
        XaSource source = sources.get(resource);
        return source == null ? Fingerprint.UNKNOWN : own.computeIfAbsent(resource, _ -> source.fingerprint());
    }

    /**
     * Judges the answers of one resource about a transaction. Any difference counts, because two deployments can have the same URL for
     * some of their resources. A resource without a fingerprint relies on all others, and an entry without any is trusted.
     */
    Verdict judge(OutcomeEntry entry, String resource) {
        boolean isOther = false;
        boolean isConfirmed = false;
        boolean areAllConfirmed = true;
        for (BranchRecord branch : entry.branches()) {
            for (Map.Entry<String, Fingerprint> recorded :
                    BranchDetail.of(branch).fingerprints().entrySet()) {
                Fingerprint found = of(recorded.getKey());
                if (found.equals(Fingerprint.UNKNOWN)) {
                    areAllConfirmed = false;
                } else if (found.equals(recorded.getValue())) {
                    isConfirmed |= recorded.getKey().equals(resource);
                } else {
                    isOther = true;
                    report(entry, recorded.getKey(), recorded.getValue(), found);
                }
            }
        }
        if (isOther) {
            return Verdict.OTHER;
        }
        return isConfirmed || areAllConfirmed ? Verdict.SAME : Verdict.UNKNOWN;
    }

    private void report(OutcomeEntry entry, String resource, Fingerprint recorded, Fingerprint found) {
        if (reported.add(resource + " " + recorded)) {
            host.note(
                    XaEvent.RESOURCE_MISMATCH,
                    "transaction " + entry.id() + " has used the resource " + resource + " with the fingerprint "
                            + recorded
                            + ", and this manager has " + found + ", so it leaves the transaction unfinished."
                            + " If two deployments share this realm, give each its own."
                            + " Only if both fingerprints mean the same data, run: synod tx relocate " + host.realm()
                            + " "
                            + resource + " --from " + recorded + " --to " + found + " --reason TEXT");
        }
    }
}
