package synod.service.zookeeper;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * The rights of clients on one server. They decide how the server writes requests into the log. Everything that other
 * servers need to apply a request is in the request, so the rules of two servers may differ.
 *
 * @param superDigest the digest identity {@code user:hash} that may do everything; null for none
 * @param digestAlgorithm Java's name of the hash of the scheme digest
 * @param hasDigest true if clients may authenticate with the scheme digest
 * @param extendedTypes true if clients may create znodes with a time to live
 * @param enforceQuota true if hard limits of quotas are enforced
 * @param skipAcl true if every client may do everything; access lists are still checked and stored
 * @param requiredSchemes a client must authenticate with one of these schemes; empty for no requirement
 * @param sasl the handling of SASL logins
 * @param ensembleNames the names of this ensemble; null if clients cannot ask for a name, and empty if every name is
 *     accepted
 * @param eagerAcl true if a write is refused at once when the present state forbids it and no request of its connection
 *     is pending
 * @param isAudited true to report every write of a client with a {@link ClientNote.Audited}
 */
public record ClientRules(
        @Nullable Bytes superDigest,
        String digestAlgorithm,
        boolean hasDigest,
        boolean extendedTypes,
        boolean enforceQuota,
        boolean skipAcl,
        List<Bytes> requiredSchemes,
        SaslMode sasl,
        @Nullable List<Bytes> ensembleNames,
        boolean eagerAcl,
        boolean isAudited) {
    /** The defaults of ZooKeeper. */
    public static final ClientRules DEFAULTS = new ClientRules(null, "SHA-1", true, false, false, false, List.of());

    public ClientRules {
        requiredSchemes = List.copyOf(requiredSchemes);
        ensembleNames = ensembleNames == null ? null : List.copyOf(ensembleNames);
    }

    /** Creates rules without SASL, names of ensembles and early checks. */
    public ClientRules(
            @Nullable Bytes superDigest,
            String digestAlgorithm,
            boolean hasDigest,
            boolean extendedTypes,
            boolean enforceQuota,
            boolean skipAcl,
            List<Bytes> requiredSchemes) {
        this(
                superDigest,
                digestAlgorithm,
                hasDigest,
                extendedTypes,
                enforceQuota,
                skipAcl,
                requiredSchemes,
                SaslMode.NONE,
                null,
                false,
                false);
    }

    /** Returns the same rules with other values for SASL, the names of the ensemble and early checks. */
    public ClientRules with(SaslMode otherSasl, @Nullable List<Bytes> otherNames, boolean otherEagerAcl) {
        return new ClientRules(
                superDigest,
                digestAlgorithm,
                hasDigest,
                extendedTypes,
                enforceQuota,
                skipAcl,
                requiredSchemes,
                otherSasl,
                otherNames,
                otherEagerAcl,
                isAudited);
    }

    /** Returns the same rules, with or without reports for an audit log. */
    public ClientRules withAudit(boolean hasAuditLog) {
        return new ClientRules(
                superDigest,
                digestAlgorithm,
                hasDigest,
                extendedTypes,
                enforceQuota,
                skipAcl,
                requiredSchemes,
                sasl,
                ensembleNames,
                eagerAcl,
                hasAuditLog);
    }
}
