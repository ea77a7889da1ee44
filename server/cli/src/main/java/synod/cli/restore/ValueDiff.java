package synod.cli.restore;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.cli.output.HumanText;
import synod.client.Call;
import synod.client.Client;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.RestoreStep;
import synod.tree.Acl;

/** Shows the effect of a step as the lines that it removes and adds, each after {@code "- "} or {@code "+ "}. */
final class ValueDiff {
    /** The search for common lines needs a table of this many cells at most. Beyond that, all lines of the differing part are shown. */
    private static final long MAX_CELLS = 1 << 20;

    private ValueDiff() {}

    /**
     * Reads the present znode, because the plan does not keep its data.
     *
     * @param acl the ACL at the end. That of the step can have a temporary entry for the importer
     * @param isParentOpen true if the open ACL of a new znode goes without saying
     */
    static List<String> of(Client client, RestoreStep step, List<Acl> acl, boolean isParentOpen)
            throws InterruptedException {
        return switch (step.action()) {
            case CREATE -> {
                List<String> lines = new ArrayList<>(lines(step.znode().data()));
                if (!isParentOpen || !acl.equals(Acl.OPEN)) {
                    lines(acl).forEach(entry -> lines.add("(ACL " + entry + ")"));
                }
                yield between(List.of(), lines);
            }
            case DELETE -> between(presentLines(client, step), List.of());
            case SET -> between(presentLines(client, step), lines(step.znode().data()));
            case ACL -> {
                List<Acl> present =
                        SubtreeText.entries(client.call(Call.acl(step.path())).acl());
                List<String> diff = between(lines(present), lines(acl));
                yield diff.isEmpty() ? List.of("(a password hash differs)") : diff;
            }
            case SEQUENCE, OPEN, CLOSE -> List.of();
        };
    }

    private static List<String> presentLines(Client client, RestoreStep step) throws InterruptedException {
        Call.Data present = client.call(Call.read(step.path())).orElse(null);
        if (present == null) {
            return List.of();
        }
        byte[] data = present.data();
        return lines(data == null ? null : Bytes.wrap(data));
    }

    /** A preview ends up in the logs of CI, so it has no hashes of passwords. */
    private static List<String> lines(List<Acl> acl) {
        return SessionRights.masked(acl).stream()
                .map(entry -> SubtreeText.rule(entry).toString())
                .toList();
    }

    /** Different data gives different lines: a final line break gives an empty one, and binary data has a checksum. */
    static List<String> lines(@Nullable Bytes data) {
        if (data == null || data.length() == 0) {
            return List.of(data == null ? "(no data)" : "(empty)");
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data.toArray()))
                    .toString();
            return List.of(text.split("\n", -1));
        } catch (CharacterCodingException e) {
            return List.of("(" + HumanText.size(data.length()) + " of binary data, checksum "
                    + Integer.toHexString(data.hashCode()) + ")");
        }
    }

    /** Returns the lines that are not in a longest common subsequence, in their order. */
    static List<String> between(List<String> before, List<String> after) {
        int start = 0;
        int end = 0;
        int shorter = Math.min(before.size(), after.size());
        while (start < shorter && before.get(start).equals(after.get(start))) {
            start++;
        }
        while (start + end < shorter && before.get(before.size() - 1 - end).equals(after.get(after.size() - 1 - end))) {
            end++;
        }
        List<String> old = before.subList(start, before.size() - end);
        List<String> wanted = after.subList(start, after.size() - end);
        List<String> diff = new ArrayList<>();
        int i = 0;
        int j = 0;
        if ((old.size() + 1L) * (wanted.size() + 1) <= MAX_CELLS) {
            int[][] common = commonLengths(old, wanted);
            while (i < old.size() && j < wanted.size()) {
                if (old.get(i).equals(wanted.get(j))) {
                    i++;
                    j++;
                } else if (common[i + 1][j] >= common[i][j + 1]) {
                    diff.add("- " + old.get(i++));
                } else {
                    diff.add("+ " + wanted.get(j++));
                }
            }
        }
        old.subList(i, old.size()).forEach(line -> diff.add("- " + line));
        wanted.subList(j, wanted.size()).forEach(line -> diff.add("+ " + line));
        return diff;
    }

    /** Returns the length of the longest common subsequence from each pair of positions on. */
    private static int[][] commonLengths(List<String> one, List<String> other) {
        int[][] common = new int[one.size() + 1][other.size() + 1];
        for (int i = one.size() - 1; i >= 0; i--) {
            for (int j = other.size() - 1; j >= 0; j--) {
                common[i][j] = one.get(i).equals(other.get(j))
                        ? common[i + 1][j + 1] + 1
                        : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        return common;
    }
}
