package synod.registry;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parts of {@link BranchRecord#detail}.
 *
 * <pre>
 * detail = ("@" resource "=" fingerprint ("," resource "=" fingerprint)? " ")? text
 * </pre>
 *
 * <p>The fingerprints are no field of their own, so that servers, mirrors and managers of 0.4.0 keep them and can read every reply. They
 * come first, because the registry cuts a long detail.
 *
 * @param fingerprints by the name of the resource: that of the branch, and that of the database with the commit marker
 * @param text for a pending branch, the resource's own id of the work, or empty; otherwise the last answer of the resource
 */
public record BranchDetail(Map<String, Fingerprint> fingerprints, String text) {
    private static final String PAIR = "[\\w.-]{1,64}=(?:" + Fingerprint.SYNTAX + ")";
    private static final Pattern FORMAT = Pattern.compile("@(" + PAIR + "(?:," + PAIR + ")?) (.*)");

    /** Sorts the fingerprints, and leaves out {@link Fingerprint#NONE}. */
    public BranchDetail {
        Map<String, Fingerprint> sorted = new TreeMap<>(fingerprints);
        sorted.values().removeIf(Fingerprint.NONE::equals);
        fingerprints = Collections.unmodifiableMap(sorted);
    }

    /** Reads the detail of a branch. One that a manager of 0.4.0 has written has no fingerprints. */
    public static BranchDetail of(BranchRecord branch) {
        Map<String, Fingerprint> fingerprints = new TreeMap<>();
        Matcher parts = FORMAT.matcher(branch.detail());
        if (!parts.matches()) {
            return new BranchDetail(fingerprints, branch.detail());
        }
        for (String pair : parts.group(1).split(",", -1)) {
            int equals = pair.indexOf('=');
            fingerprints.put(pair.substring(0, equals), new Fingerprint(pair.substring(equals + 1)));
        }
        return new BranchDetail(fingerprints, parts.group(2));
    }

    /** Returns a branch with these fingerprints in place of its own. */
    public static BranchRecord stamp(BranchRecord branch, Map<String, Fingerprint> fingerprints) {
        return branch.with(
                branch.state(), new BranchDetail(fingerprints, of(branch).text()).encode());
    }

    private String encode() {
        return fingerprints.isEmpty()
                ? text
                : fingerprints.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining(",", "@", " " + text));
    }
}
